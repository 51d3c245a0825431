package dev.rondo.server.net.multiplex;

import io.netty.channel.ChannelId;

/** The id of a stream. Netty's own ids cost random numbers. */
record StreamId(ChannelId link, long number) implements ChannelId {
    @Override
    public String asShortText() {
        return link.asShortText() + "/" + number;
    }

    @Override
    public String asLongText() {
        return link.asLongText() + "/" + number;
    }

    @Override
    public int compareTo(ChannelId other) {
        return asLongText().compareTo(other.asLongText());
    }
}
