package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Outcome;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One command and its reply.
 *
 * @param command the arguments, separated by spaces
 * @param reply null if none came
 * @param place the node that was asked
 */
record Exchange(String command, @Nullable Reply reply, int place, Port port, long sentNs, long endNs) {
    /** The argument at this index. The name of the command has index 0. */
    String word(int index) {
        return command.split(" ")[index];
    }

    boolean is(String name) {
        return word(0).equals(name);
    }

    boolean isAcknowledged() {
        return Outcome.of(reply) == Outcome.ACKNOWLEDGED;
    }

    boolean isUnknown() {
        return Outcome.of(reply) == Outcome.UNKNOWN;
    }

    boolean isRefused() {
        return Outcome.of(reply) == Outcome.REFUSED;
    }

    /** Whether cluster clients send the command again after this reply. */
    boolean invitesRepeat() {
        return failedWith("MOVED") || failedWith("TRYAGAIN") || failedWith("CLUSTERDOWN") || failedWith("LOADING");
    }

    boolean failedWith(String code) {
        return reply != null && reply.isError() && reply.asText().startsWith(code + " ");
    }

    /** The reply. There must be one. */
    Reply result() {
        return Objects.requireNonNull(reply, command);
    }

    /** Describes the exchange in one line. Times count from {@code startNs}. */
    String line(long startNs) {
        return String.format(
                Locale.ROOT,
                "%.1f to %.1f ms, %s of node %d: %s -> %s",
                (sentNs - startNs) / 1e6,
                (endNs - startNs) / 1e6,
                port.words(),
                place,
                command,
                reply == null ? "no reply" : reply);
    }
}
