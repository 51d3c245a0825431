package dev.rondo.server.cli.transfer;

import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Walks over the keys of all primaries of the target. */
final class TargetScan {
    private static final int PAGE = 1000;
    private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=\\d+,expires=(\\d)");

    interface DatabaseVisitor {
        /** The connection to the node has selected the database. */
        void visit(Jedis node, int database, boolean hasExpiries) throws UnfollowableException;
    }

    interface PageConsumer {
        void accept(List<byte[]> keys) throws UnfollowableException;
    }

    private TargetScan() {}

    /**
     * Visits the databases with keys on each primary, and flushes the writer. Starts again if slots have moved, and
     * after a failover or restart. So the visitor can see a key twice.
     */
    static void databases(TargetWriter writer, DatabaseVisitor visitor) throws UnfollowableException {
        TargetRetry.run("a scan of the target has failed", () -> visitPrimaries(writer, visitor));
    }

    private static void visitPrimaries(TargetWriter writer, DatabaseVisitor visitor) throws UnfollowableException {
        Map<String, HostAndPort> ranges;
        boolean isComplete;
        do {
            Remote target = writer.liveNode();
            ranges = target.primaries();
            isComplete = true;
            for (HostAndPort node : Set.copyOf(ranges.values())) {
                isComplete &= visit(target.at(node), visitor);
            }
            writer.flush();
        } while (!isComplete || !ranges.equals(writer.liveNode().primaries()));
    }

    private static boolean visit(Remote node, DatabaseVisitor visitor) throws UnfollowableException {
        try (Jedis client = new Jedis(node.connection())) {
            client.ping(); // fails while the node loads its files, when INFO would leave out databases
            leaveOutFormerSlots(client);
            Matcher databases = DATABASE.matcher(client.info("keyspace"));
            while (databases.find()) {
                int database = Integer.parseInt(databases.group(1));
                client.select(database);
                visitor.visit(client, database, !databases.group(2).equals("0"));
            }
            return true;
        } catch (JedisRedirectionException e) {
            return false;
        }
    }

    /** Visitors ask the node about the keys that it names. So it must name no key that it would redirect. */
    private static void leaveOutFormerSlots(Jedis node) {
        if (node.info("cluster").contains("cluster_slots_former:")) {
            node.sendCommand(() -> Ascii.bytes("RONDO"), "LOCAL");
        }
    }

    /** @param type null for all types */
    static void keys(Jedis node, byte @Nullable [] type, PageConsumer consumer) throws UnfollowableException {
        ScanParams count = new ScanParams().count(PAGE);
        ScanResult<byte[]> page = new ScanResult<>(ScanParams.SCAN_POINTER_START_BINARY, List.of());
        do {
            byte[] cursor = page.getCursorAsBytes();
            page = type == null ? node.scan(cursor, count) : node.scan(cursor, count, type);
            consumer.accept(page.getResult());
        } while (!page.isCompleteIteration());
    }
}
