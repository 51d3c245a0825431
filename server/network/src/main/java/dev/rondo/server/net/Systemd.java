package dev.rondo.server.net;

import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The service manager that started this process, if it expects notifications (Type=notify).
 *
 * @param address the path of its socket
 * @see <a href="https://www.freedesktop.org/software/systemd/man/latest/sd_notify.html">sd_notify</a>
 */
public record Systemd(String address) {
    /**
     * Finds the service manager in the environment. Returns null if there is none.
     *
     * @param supervised the value of the directive "supervised"; "no" ignores the environment
     */
    public static @Nullable Systemd of(String supervised) {
        String address = System.getenv("NOTIFY_SOCKET");
        return supervised.equals("no") || address == null || address.isEmpty() ? null : new Systemd(address);
    }

    /** Throws if no notification can be sent. A node must not start then, because systemd would wait for ever. */
    public void checkReachable() throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("systemd can't be notified, because Netty's native library can't be loaded ("
                    + Epoll.unavailabilityCause() + "); set -Dio.netty.native.workdir to a folder that is not mounted"
                    + " noexec, or use Type=simple with --supervised no");
        }
    }

    /** Sends a notification such as READY=1. */
    public void tell(String word) throws IOException {
        checkReachable();
        UnixDatagram.send(address, word.getBytes(StandardCharsets.US_ASCII));
    }
}
