package dev.rondo.server.command;

/** How a command uses the channels among its arguments, as far as that needs a permission. */
public enum ChannelUse {
    NONE,
    /** It publishes to the channel in its first argument. */
    PUBLISH,
    /** It subscribes to its arguments, which are all channels. */
    SUBSCRIBE,
    /** It subscribes to its arguments, which are all patterns. */
    SUBSCRIBE_PATTERN;

    /** The index after the last argument that is a channel. The first channel is argument 1. */
    public int end(byte[][] arguments) {
        return switch (this) {
            case NONE -> 0;
            case PUBLISH -> Math.min(2, arguments.length);
            case SUBSCRIBE, SUBSCRIBE_PATTERN -> arguments.length;
        };
    }
}
