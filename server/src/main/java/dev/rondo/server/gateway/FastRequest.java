package dev.rondo.server.gateway;

/**
 * The fast path of a forwarded command: it is sent at once over a common link. After an error reply or a lost link, a
 * {@link Request} takes over. Confined to the event loop of its client.
 */
final class FastRequest implements Link.Answer {
    private final byte[][] arguments;
    private final int slot;
    private final boolean isRepeatable;
    private final long number;
    private final Link link;
    private final Guest guest;
    private final Batch batch;
    private final int place;

    /**
     * @param isRepeatable whether it may run twice
     * @param number its sequence number among the client's requests
     * @param place the index of its reply in the batch
     */
    FastRequest(byte[][] arguments, int slot, boolean isRepeatable, long number, Link link, Batch batch, int place) {
        this.arguments = arguments;
        this.slot = slot;
        this.isRepeatable = isRepeatable;
        this.number = number;
        this.link = link;
        this.guest = batch.guest();
        this.batch = batch;
        this.place = place;
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        if (bytes[from] == '-') {
            asRequest().replied(bytes, from, to);
            return;
        }
        guest.fastRequestFinished(to - from);
        batch.fill(place, bytes, from, to);
        guest.goOn();
    }

    @Override
    public void lost(String reason, boolean wasSent) {
        asRequest().lost(reason, wasSent);
    }

    @Override
    public void replyIsTooLarge() {
        asRequest().replyIsTooLarge();
    }

    @Override
    public void deliveryFailed() {
        guest.cutOff();
    }

    private Request asRequest() {
        Request request = new Request(guest, arguments, slot, isRepeatable, batch.filler(place));
        request.number(number);
        request.markSent(link);
        return request;
    }
}
