package dev.rondo.server.client;

import dev.rondo.server.command.SlotScope;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * What a gateway has said about the next requests on its link to this node. Headers have the form of requests. But they
 * pass no gate, get no reply and are not counted, because a shared link can have one before each command.
 *
 * <ul>
 *   <li>{@code RONDO-FROM turn address name flags} names the client. It ends what the client before has left on the
 *       link: watches, a transaction, a database and a scope.
 *   <li>{@code RONDO-DB number} selects a database.
 *   <li>{@code RONDO-SLOTS bitmap} sets a {@link SlotScope}.
 * </ul>
 *
 * <p>A <em>turn</em> is a number for some requests of one client. A large reply to a write ends the turn, and a shared
 * link sends the rest of the turn back. The gateway begins a new turn when it sees that.
 *
 * <p>Confined to the thread that runs the requests of the link.
 */
public final class LinkHeaders {
    /** A request or reply above this size would delay the other clients of a shared link. */
    public static final int MAX_SHARED_BYTES = 128 * 1024;

    /** A longer name of a client is cut, because it can cross a shared link before each command. */
    private static final int MAX_NAME_BYTES = 256;

    private static final int MAX_ENDED_TURNS = 1024;
    private static final byte[] FROM = Ascii.bytes("RONDO-FROM");
    private static final byte[] SLOTS = Ascii.bytes("RONDO-SLOTS");
    private static final byte[] DATABASE = Ascii.bytes("RONDO-DB");
    private static final int TURN = 1;
    private static final int ADDRESS = 2;
    private static final int NAME = 3;
    private static final int FLAGS = 4;
    private static final byte LOCAL = 'L';
    private static final byte NO_TOUCH = 'T';
    private static final byte IMPORT_SOURCE = 'I';
    private static final byte UNSET = '-';

    private final SequencedSet<Long> endedTurns = new LinkedHashSet<>();
    private byte[][] from;
    private boolean isTurnOver;
    private @Nullable SlotScope scope;

    private LinkHeaders(byte[][] from) {
        this.from = from;
    }

    // ---- at the gateway ----

    /** The encoded header that names a client of the gateway. */
    public static byte[] from(Client client, long turn) {
        byte[] flags = {
            client.origin().isThisHost() ? LOCAL : UNSET,
            client.options().isNoTouch() ? NO_TOUCH : UNSET,
            client.options().isImportSource() ? IMPORT_SOURCE : UNSET
        };
        String name = client.names()
                .name()
                .substring(0, Math.min(client.names().name().length(), MAX_NAME_BYTES));
        return encode(FROM, Ascii.decimal(turn), Ascii.bytes(client.origin().address()), Ascii.bytes(name), flags);
    }

    /** The encoded header that limits a command on all keys to these slots. */
    public static byte[] slots(BitSet slots) {
        return encode(SLOTS, slots.toByteArray());
    }

    /** The encoded header that selects a database. */
    public static byte[] database(int number) {
        return encode(DATABASE, Ascii.decimal(number));
    }

    private static byte[] encode(byte[]... words) {
        ReplyWriter writer = new ReplyWriter(128);
        writer.bulks(words);
        return writer.toByteArray();
    }

    // ---- at the node ----

    /** Whether a node would take this request of a gateway for a header. */
    public static boolean isHeader(byte[][] request) {
        return isFrom(request)
                || request.length == 2 && (Arrays.equals(request[0], SLOTS) || Arrays.equals(request[0], DATABASE));
    }

    private static boolean isFrom(byte[][] request) {
        return request.length == FLAGS + 1 && Arrays.equals(request[0], FROM);
    }

    /** Applies a header to the link that has sent it. No slot may be locked. */
    public static void apply(Client link, byte[][] header) {
        if (Arrays.equals(header[0], DATABASE)) {
            link.options().database((int) Ascii.toLong(header[1]));
            return;
        }
        LinkHeaders headers = link.gateway().headers();
        if (!isFrom(header)) {
            Objects.requireNonNull(headers).scope = new SlotScope(BitSet.valueOf(header[1]));
            return;
        }
        if (headers == null) {
            headers = new LinkHeaders(header);
            link.gateway().headers(headers);
        }
        headers.from = header;
        headers.scope = null;
        headers.isTurnOver = !headers.endedTurns.isEmpty() && headers.endedTurns.contains(headers.turn());
        link.options().database(0);
        link.options().noTouch(headers.has(NO_TOUCH));
        link.options().importSource(headers.has(IMPORT_SOURCE));
        if (link.transaction().isWatching() || link.isInTransaction()) {
            link.transaction().close();
        }
    }

    private long turn() {
        return Ascii.toLong(from[TURN], 0, from[TURN].length);
    }

    private boolean has(byte flag) {
        for (byte each : from[FLAGS]) {
            if (each == flag) {
                return true;
            }
        }
        return false;
    }

    String address() {
        return Ascii.string(from[ADDRESS]);
    }

    String name() {
        return Ascii.string(from[NAME]);
    }

    /** Whether the client runs on the machine of its gateway. */
    boolean isLocal() {
        return has(LOCAL);
    }

    @Nullable SlotScope scope() {
        return scope;
    }

    /** Called when the present client gets a large reply. */
    public void endTurn() {
        isTurnOver = true;
        endedTurns.add(turn());
        if (endedTurns.size() > MAX_ENDED_TURNS) {
            endedTurns.removeFirst();
        }
    }

    /** Whether the gateway has sent the present request before it knew of a large reply to the same client. */
    public boolean isTurnOver() {
        return isTurnOver;
    }
}
