package dev.rondo.membership.placement;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.table.Placement.Share;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Moves places from full nodes to empty ones when equal numbers of slots mean very different numbers of bytes. A node's
 * <em>level</em> is the size of its places, divided by its weight and its limit. One use, one thread.
 *
 * <p>Two rules bring it to rest. The receiver never ends above the level of the giver, so no slot moves back. And two
 * nodes trade only if their levels differ much and many bytes can move, so sizes that drift move nothing.
 *
 * <p>The receiver never ends above its watermark either. A cache that is short of heap evicts keys far below its limit.
 * It has a low level, but no room: with more places it would evict more, and seem to need still more of them.
 */
final class ByteBalance {
    /** The ratio of two levels that is tolerated. */
    private static final double TOLERANCE = 1.25;
    /** A trade must move at least this part of the giver's limit. */
    private static final double SMALLEST_TRADE = 0.05;
    /** Slots of this many times the mean size move first. The others move in runs, which keeps tables small. */
    private static final int LARGE = 16;
    /** Maximum number of pairs of nodes that one plan tries. */
    private static final int MAX_ATTEMPTS = 64;

    private static final class Node {
        final Share share;
        final long watermarkBytes;
        long bytes;

        Node(Share share, long watermarkBytes) {
            this.share = share;
            this.watermarkBytes = watermarkBytes;
        }

        double levelWith(long moreBytes) {
            return (double) (bytes + moreBytes)
                    / share.limitBytes()
                    / share.member().weight();
        }
    }

    private final Map<NodeId, Node> nodes = new LinkedHashMap<>();
    private final SlotSizes sizes;
    private SlotMap<List<NodeId>> places;
    private int attempts;

    private ByteBalance(
            List<Share> shares, Map<NodeId, Long> watermarks, SlotMap<List<NodeId>> places, SlotSizes sizes) {
        this.places = places;
        this.sizes = sizes;
        shares.forEach(share -> nodes.put(share.id(), new Node(share, watermarks.getOrDefault(share.id(), 0L))));
        for (int first = 0; first < SlotTable.SLOTS; first = places.end(first)) {
            long bytes = sizes.bytes(first, places.end(first));
            places.get(first).forEach(id -> node(id).bytes += bytes);
        }
    }

    /**
     * Returns the corrected places. All shares must have a limit.
     *
     * @param watermarks how many bytes of places each node has room for at present
     */
    static SlotMap<List<NodeId>> even(
            List<Share> shares, Map<NodeId, Long> watermarks, SlotMap<List<NodeId>> places, SlotSizes sizes) {
        ByteBalance balance = new ByteBalance(shares, watermarks, places, sizes);
        boolean hasTraded;
        do {
            hasTraded = balance.tradeOnce();
        } while (hasTraded);
        return balance.places;
    }

    private boolean tradeOnce() {
        List<Node> byLevel = new ArrayList<>(nodes.values());
        byLevel.sort(Comparator.comparingDouble(node -> node.levelWith(0)));
        for (int full = byLevel.size() - 1; full > 0; full--) {
            Node giver = byLevel.get(full);
            for (Node receiver : byLevel.subList(0, full)) {
                boolean differMuch = giver.levelWith(0) > TOLERANCE * receiver.levelWith(0)
                        && mayMove(giver, receiver, smallestTradeBytes(giver));
                if (differMuch && attempts++ < MAX_ATTEMPTS && trade(giver, receiver)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean trade(Node giver, Node receiver) {
        Map<Integer, List<NodeId>> moved = new HashMap<>();
        long movedBytes = 0;
        for (int slot : movableSlots(giver, receiver)) {
            if (mayMove(giver, receiver, movedBytes + sizes.bytes(slot))) {
                movedBytes += sizes.bytes(slot);
                moved.put(slot, replaced(places.get(slot), giver, receiver));
            } else if (movedBytes >= smallestTradeBytes(giver) && sizes.bytes(slot) < movedBytes / LARGE) {
                break; // nearly even; the slots that still fit would be scattered
            }
        }
        if (movedBytes < smallestTradeBytes(giver)) {
            return false;
        }
        giver.bytes -= movedBytes;
        receiver.bytes += movedBytes;
        SlotMap<List<NodeId>> before = places;
        places = SlotMap.of(slot -> moved.getOrDefault(slot, before.get(slot)));
        return true;
    }

    /** The slots with data that can move without losing a zone, in the order in which they should. */
    private List<Integer> movableSlots(Node giver, Node receiver) {
        List<Integer> slots = new ArrayList<>();
        for (int first = 0; first < SlotTable.SLOTS; first = places.end(first)) {
            List<NodeId> owners = places.get(first);
            if (owners.contains(giver.share.id())
                    && !owners.contains(receiver.share.id())
                    && zones(replaced(owners, giver, receiver)) >= zones(owners)) {
                IntStream.range(first, places.end(first))
                        .filter(slot -> sizes.bytes(slot) > 0)
                        .forEach(slots::add);
            }
        }
        long largeBytes = LARGE * sizes.bytes(0, SlotTable.SLOTS) / SlotTable.SLOTS;
        slots.sort(Comparator.comparingLong(slot -> -Math.max(largeBytes, sizes.bytes(slot))));
        return slots;
    }

    private static boolean mayMove(Node giver, Node receiver, long bytes) {
        return receiver.levelWith(bytes) <= giver.levelWith(-bytes)
                && receiver.bytes + bytes <= receiver.watermarkBytes;
    }

    private static long smallestTradeBytes(Node giver) {
        return (long) Math.ceil(SMALLEST_TRADE * giver.share.limitBytes());
    }

    private static List<NodeId> replaced(List<NodeId> owners, Node giver, Node receiver) {
        List<NodeId> next = new ArrayList<>(owners);
        Collections.replaceAll(next, giver.share.id(), receiver.share.id());
        return List.copyOf(next);
    }

    private long zones(List<NodeId> owners) {
        return owners.stream()
                .map(id -> node(id).share.member().zone())
                .distinct()
                .count();
    }

    private Node node(NodeId id) {
        return requireNonNull(nodes.get(id));
    }
}
