package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A cart in Spring Session. */
final class Sessions implements Application {
    private final SpringShop shop;
    private String cart;

    Sessions(int port) {
        shop = new SpringShop(port);
    }

    @Override
    public void begin() {
        shop.awaitLogged("Started Shop");
        cart = shop.newCart();
        assertEquals(2, shop.addToCart(cart));
    }

    @Override
    public void resume() {
        assertEquals(3, shop.addToCart(cart));
    }

    @Override
    public void finish() {
        assertEquals(4, shop.addToCart(cart));
        assertEquals(2, shop.addToCart(shop.newCart()));
    }

    @Override
    public void close() {
        shop.close();
    }
}
