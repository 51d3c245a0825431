package dev.rondo.compat.simulation.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;

/** The options of a simulated channel. Those of the operating system are taken, and all but two have no effect. */
final class SocketOptions extends DefaultChannelConfig {

    boolean allowsHalfClosure;
    boolean resetsAtClose;

    SocketOptions(Channel channel) {
        super(channel);
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
        if (option.equals(ChannelOption.ALLOW_HALF_CLOSURE)) {
            allowsHalfClosure = (Boolean) value;
        } else if (option.equals(ChannelOption.SO_LINGER)) {
            resetsAtClose = value.equals(0);
        } else {
            super.setOption(option, value);
        }
        return true;
    }
}
