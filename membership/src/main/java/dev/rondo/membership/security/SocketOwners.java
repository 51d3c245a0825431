package dev.rondo.membership.security;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks Linux which user owns the other end of a connection on this machine. The kernel lists all TCP sockets of the
 * network namespace in {@code net/tcp} and {@code net/tcp6}; see proc_net(5).
 *
 * <p>Reading a table takes some milliseconds, and more with many sockets. So one reading answers all questions that
 * wait. No reading answers a later question, because the port may have a new owner by then. Thread-safe.
 */
public final class SocketOwners {
    private static final Logger LOG = LoggerFactory.getLogger(SocketOwners.class);

    /** Java's sockets are in the first table, also those with an IPv4 address, unless IPv6 is off. */
    private static final List<String> TABLES = List.of("net/tcp6", "net/tcp");

    // The columns of a row, after its number and the two addresses.
    private static final int UID_COLUMN = 4;
    private static final int INODE_COLUMN = 6;

    /** A user namespace shows this id for all users that it does not map. */
    private static final long OVERFLOW_UID = 65_534;

    private static final String MAP_OF_ALL_USERS = "4294967295";

    /** The kernel writes a table page by page, so a reading can miss a row while other sockets close. */
    private static final int PROBE_READINGS = 5;

    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final Path process;
    private final long uid;
    private final Queue<Question> waiting = new ConcurrentLinkedQueue<>(); // one for each unfinished handshake

    /**
     * Regards the sockets of one user as its own.
     *
     * @param process the folder {@code /proc/self}
     */
    public SocketOwners(Path process, long uid) {
        this.process = process;
        this.uid = uid;
    }

    /** For the user of this process. Empty if the system does not show it as the owner of a socket, or not only it. */
    static Optional<SocketOwners> ofThisUser(Path process) throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Ends listener = Ends.ofListener((InetSocketAddress) probe.getLocalSocketAddress());
            Long uid = null;
            for (int i = 0; i < PROBE_READINGS && uid == null; i++) {
                uid = read(process, Set.of(listener), Set.of()).get(listener);
            }
            return uid == null || isAmbiguous(process, uid)
                    ? Optional.empty()
                    : Optional.of(new SocketOwners(process, uid));
        }
    }

    static boolean isAmbiguous(Path process, long uid) throws IOException {
        Path map = process.resolve("uid_map");
        return uid == OVERFLOW_UID
                && Files.exists(map)
                && !Files.readString(map).contains(MAP_OF_ALL_USERS);
    }

    /** Notes a question about a connection of this process, and does not block. Getting the answer blocks. */
    Supplier<PeerUser> ask(InetSocketAddress local, InetSocketAddress remote) {
        Question question = new Question(new Ends(/* local= */ remote, /* remote= */ local), Ends.ofListener(remote));
        waiting.add(question);
        return () -> answer(question);
    }

    private synchronized PeerUser answer(Question question) {
        if (!question.isAnswered) {
            answerAll();
        }
        return question.user;
    }

    private void answerAll() {
        List<Question> questions = new ArrayList<>();
        Set<Ends> connections = new HashSet<>();
        Set<Ends> listeners = new HashSet<>();
        for (Question each = waiting.poll(); each != null; each = waiting.poll()) {
            each.isAnswered = true;
            questions.add(each);
            connections.add(each.connection);
            listeners.add(each.listener);
        }
        try {
            Map<Ends, Long> owners = read(process, connections, listeners);
            questions.forEach(each -> each.user = judge(each, owners));
        } catch (IOException e) { // for example, no file handle is left
            LOG.debug("the owners of sockets can't be read", e);
        }
    }

    /** A node closes the connection when it refuses this one. Its listener then explains why, but proves nothing. */
    private PeerUser judge(Question question, Map<Ends, Long> owners) {
        Long owner = owners.get(question.connection);
        if (owner != null) {
            return owner == uid ? PeerUser.SAME : PeerUser.OTHER;
        }
        boolean isOther = owners.getOrDefault(question.listener, uid) != uid
                || !question.connection.local.getAddress().isLoopbackAddress();
        return isOther ? PeerUser.OTHER : PeerUser.UNKNOWN;
    }

    /** Reads until it has the owners of the {@code wanted} sockets. Also notes those of {@code others} on its way. */
    private static Map<Ends, Long> read(Path process, Set<Ends> wanted, Set<Ends> others) throws IOException {
        Map<String, Ends> byText = new HashMap<>();
        Stream.concat(wanted.stream(), others.stream())
                .forEach(ends -> ends.texts().forEach(text -> byText.put(text, ends)));
        Map<Ends, Long> owners = new HashMap<>();
        Set<Ends> missing = new HashSet<>(wanted);
        for (Path table :
                TABLES.stream().map(process::resolve).filter(Files::exists).toList()) {
            try (BufferedReader rows = Files.newBufferedReader(table)) {
                rows.readLine(); // the names of the columns
                for (String row = rows.readLine(); row != null; row = rows.readLine()) {
                    int start = row.indexOf(':') + 2;
                    int end = row.indexOf(' ', row.indexOf(' ', start) + 1);
                    Ends ends = byText.get(row.substring(start, end));
                    if (ends == null) {
                        continue;
                    }
                    String[] columns = row.substring(end + 1).split(" +", -1);
                    // A socket that no process has open has no inode, and can show root as its owner.
                    if (!columns[INODE_COLUMN].equals("0")) {
                        owners.put(ends, Long.parseLong(columns[UID_COLUMN]));
                        if (missing.remove(ends) && missing.isEmpty()) {
                            return owners;
                        }
                    }
                }
            }
        }
        return owners;
    }

    /** The addresses of a socket, as its owner sees them. */
    private record Ends(InetSocketAddress local, InetSocketAddress remote) {

        /** The port 0 stands for no remote address. */
        static Ends ofListener(InetSocketAddress address) {
            return new Ends(address, new InetSocketAddress(address.getAddress(), 0));
        }

        /** How the tables write these addresses. One of IPv4 can be in both. */
        Stream<String> texts() {
            return Stream.of(local.getAddress().getAddress().length, IPV6_BYTES)
                    .map(bytes -> text(local, bytes) + " " + text(remote, bytes));
        }

        /** Words of 32 bits in the byte order of the machine, and the port. */
        private static String text(InetSocketAddress address, int bytes) {
            ByteBuffer ip = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
            if (address.getPort() != 0) {
                byte[] given = address.getAddress().getAddress();
                if (given.length < bytes) {
                    ip.putShort(bytes - IPV4_BYTES - Short.BYTES, (short) -1); // ::ffff:a.b.c.d
                }
                ip.put(bytes - given.length, given);
            }
            StringBuilder text = new StringBuilder();
            while (ip.hasRemaining()) {
                text.append(HEX.toHexDigits(ip.getInt()));
            }
            return text + ":" + HEX.toHexDigits((short) address.getPort());
        }
    }

    /** Its answer is guarded by the lock of the {@link SocketOwners}. */
    private static final class Question {
        final Ends connection;
        final Ends listener;
        boolean isAnswered;
        PeerUser user = PeerUser.UNKNOWN;

        Question(Ends connection, Ends listener) {
            this.connection = connection;
            this.listener = listener;
        }
    }
}
