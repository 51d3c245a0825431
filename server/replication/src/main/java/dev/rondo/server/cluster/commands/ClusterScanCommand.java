package dev.rondo.server.cluster.commands;

import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.KeyScan;
import dev.rondo.server.command.Scan;
import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * CLUSTERSCAN: a {@linkplain ScanCursor guided scan} of the whole cluster. Its cursor has a hash tag of the next slot,
 * so cluster clients route it like a key. One instance serves one request.
 */
final class ClusterScanCommand {
    private static final String START_AND_END = "0";
    private static final Pattern CURSOR = Pattern.compile("0-\\{\\w{1,8}}-(\\d{1,15})");
    private static final int ANY = -1;

    /** For each slot, a number that has this slot as a hash tag. Computed by the first CLUSTERSCAN. */
    private static final int[] TAGS = tags();

    private final Call call;
    private final ScanOptions options;
    private int namedSlot = ANY;
    private int slotOfPattern = ANY;

    ClusterScanCommand(Call call) {
        this.call = call;
        List<byte[]> ofScan = new ArrayList<>();
        for (int i = 0; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw CommandException.syntax();
            }
            if (Arguments.is(call.argument(i), "match")) {
                slotOfPattern = KeySlot.ofPattern(call.argument(i + 1));
            }
            if (!Arguments.is(call.argument(i), "slot")) {
                ofScan.add(call.argument(i));
                ofScan.add(call.argument(i + 1));
            } else if (namedSlot == ANY) {
                namedSlot = ClusterCommands.slotNumber(call, i + 1);
            } else {
                throw new CommandException("ERR SLOT option can only be specified once");
            }
        }
        this.options = ScanOptions.ofScan(ofScan.toArray(byte[][]::new));
    }

    private static int[] tags() {
        int[] tags = new int[KeySlot.SLOTS];
        for (int tag = 1, missing = tags.length; missing > 0; tag++) {
            int slot = KeySlot.of(Ascii.decimal(tag));
            if (tags[slot] == 0) {
                tags[slot] = tag;
                missing--;
            }
        }
        return tags;
    }

    void reply(ShardService shards) {
        Scan scan = new Scan(options);
        String next = advance(shards, scan);
        scan.answer(call.reply(), next);
    }

    private String advance(ShardService shards, Scan scan) {
        int onlySlot = namedSlot == ANY ? slotOfPattern : namedSlot;
        String text = Ascii.string(call.argument(1));
        if (text.equals(START_AND_END)) { // any node answers this
            return slotOfPattern == ANY || slotOfPattern == onlySlot ? cursor(Math.max(0, onlySlot), 0) : START_AND_END;
        }
        Matcher parts = CURSOR.matcher(text);
        if (!parts.matches()) {
            throw new CommandException("ERR Invalid cursor");
        }
        int slot = KeySlot.of(call.argument(1));
        if (namedSlot != ANY && slot != namedSlot) {
            throw new CommandException("ERR Cursor slot mismatch with SLOT argument");
        }
        if (onlySlot != ANY && slot != onlySlot) {
            return slot < onlySlot ? cursor(onlySlot, 0) : START_AND_END;
        }
        if (!call.keyspace().slot(slot).isServed() || Client.of(call).isAtReplicaPort()) {
            throw new CommandException(shards.ownership().refusal(slot, Client.of(call)));
        }
        ScanCursor from = ScanCursor.guidedAt(slot, Long.parseLong(parts.group(1)));
        ScanCursor next = KeyScan.run(call, scan, options.type(), from, onlySlot == ANY ? KeySlot.SLOTS - 1 : slot);
        return next == null
                ? START_AND_END
                : cursor(next.slot(), next.withinSlot().number());
    }

    private static String cursor(int slot, long withinSlot) {
        return "0-{" + TAGS[slot] + "}-" + withinSlot;
    }
}
