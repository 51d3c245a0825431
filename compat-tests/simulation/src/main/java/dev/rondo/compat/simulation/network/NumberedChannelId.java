package dev.rondo.compat.simulation.network;

import io.netty.channel.ChannelId;

/** The id of a simulated channel. Netty's own ids are random, and decide the order of channels in hash tables. */
record NumberedChannelId(long number) implements ChannelId {

    @Override
    public String asShortText() {
        return Long.toString(number);
    }

    @Override
    public String asLongText() {
        return asShortText();
    }

    @Override
    public int compareTo(ChannelId other) {
        return Long.compare(number, ((NumberedChannelId) other).number);
    }
}
