package dev.rondo.membership.bus;

import java.io.DataInput;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.FragHeader;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NakAckHeader;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.UnicastHeader;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.AsciiString;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.Util;

/**
 * Reads messages in the format of JGroups, but only the kinds that the protocols of {@link BusStack} send. The reader
 * of JGroups creates whatever a message names, including Java objects. This one never deserializes Java objects, and
 * allocates no more memory than a few frames. This also protects clusters without a secret. All other input causes a
 * {@link ProtocolException} or an early end of the input. Any thread.
 */
final class MessageForms {

    private static final int HAS_DESTINATION = 1;
    private static final int HAS_SOURCE = 2;

    /** Minimum size of a message in bytes. */
    private static final int MIN_BYTES = 7;

    /** Minimum size in bytes of a node in a discovery message: two addresses, flags, a name and a list of members. */
    private static final int MIN_PING_BYTES = 6;

    /** Maximum number of headers of a message. There are fewer protocols. */
    private static final int MAX_HEADERS = 16;

    /** Maximum number of fragments of a message. More would exceed the maximum length of an array. */
    private static final int MAX_FRAGMENTS = 1 << 15;

    private static final short SEQUENCE_NUMBERS = ClassConfigurator.getMagicNumber(SeqnoList.class);

    private static final Set<Short> HEADERS = Stream.of(
                    TpHeader.class,
                    PingHeader.class,
                    MERGE3.MergeHeader.class,
                    FD_SOCK2.FdHeader.class,
                    FailureDetection.HeartbeatHeader.class,
                    VERIFY_SUSPECT2.VerifyHeader.class,
                    NakAckHeader.class,
                    UnicastHeader.class,
                    GMS.GmsHeader.class,
                    FragHeader.class)
            .map(ClassConfigurator::getMagicNumber)
            .collect(Collectors.toUnmodifiableSet());

    private interface Form<T> {
        T read() throws IOException, ClassNotFoundException;
    }

    private MessageForms() {}

    /** Reads a message that starts with its type. */
    static Message message(DataInput in) throws IOException {
        return message(in, BytesMessage::new);
    }

    /** As {@link #message(DataInput)}. {@code withBytes} creates the message if its payload is an array. */
    static Message message(DataInput in, Supplier<Message> withBytes) throws IOException {
        return checked(() -> message(in, in.readShort(), withBytes));
    }

    /** Reads a message without a type, which has no payload. */
    static Message empty(DataInput in) throws IOException {
        return checked(() -> message(in, Message.EMPTY_MSG, BytesMessage::new));
    }

    /** Converts the various exceptions that JGroups throws for damaged headers and addresses. */
    private static <T> T checked(Form<T> form) throws IOException {
        try {
            return form.read();
        } catch (ClassNotFoundException | RuntimeException e) {
            throw (IOException) new ProtocolException("a damaged message: " + e).initCause(e);
        }
    }

    private static Message message(DataInput in, short type, Supplier<Message> withBytes)
            throws IOException, ClassNotFoundException {
        Message message =
                switch (type) {
                    case Message.EMPTY_MSG -> new EmptyMessage();
                    case Message.BYTES_MSG -> withBytes.get();
                    case Message.OBJ_MSG -> new ObjectMessage();
                    default -> throw new ProtocolException("a message of type " + type);
                };
        byte addresses = in.readByte();
        message.setFlag(in.readShort(), false);
        if ((addresses & HAS_DESTINATION) != 0) {
            message.setDest(Util.readAddress(in));
        }
        if ((addresses & HAS_SOURCE) != 0) {
            message.setSrc(Util.readAddress(in));
        }
        boolean asksForMessages = false;
        boolean isFragment = false;
        int headers = checked(in.readShort(), MAX_HEADERS);
        for (int i = 0; i < headers; i++) {
            short protocol = in.readShort();
            Header header = header(in);
            message.putHeader(protocol, header);
            asksForMessages |= asksForMessages(header);
            isFragment |= header instanceof FragHeader;
        }
        if (type == Message.BYTES_MSG) {
            readBytes(message, in);
        } else if (type == Message.OBJ_MSG) {
            readNumbers((ObjectMessage) message, in);
        }
        if (asksForMessages != (type == Message.OBJ_MSG) || isFragment && message.getLength() == 0) {
            throw new ProtocolException("a message without the content that its headers announce");
        }
        message.clearFlag(Message.Flag.SERIALIZED); // JGroups would deserialize the content as a Java object
        return message;
    }

    private static Header header(DataInput in) throws IOException, ClassNotFoundException {
        short kind = in.readShort();
        if (!HEADERS.contains(kind)) {
            throw new ProtocolException("a header of kind " + kind);
        }
        Header header = ClassConfigurator.create(kind);
        header.readFrom(in);
        if (header instanceof FragHeader fragment) {
            checked(fragment.frag_id, checked(fragment.num_frags, MAX_FRAGMENTS) - 1);
        }
        return header;
    }

    /**
     * Whether a header requests a retransmission. Only such a message contains sequence numbers, and its receiver uses
     * nothing else from it.
     */
    private static boolean asksForMessages(Header header) {
        return header instanceof UnicastHeader unicast && unicast.type() == UnicastHeader.XMIT_REQ
                || header instanceof NakAckHeader multicast && multicast.getType() == NakAckHeader.XMIT_REQ;
    }

    private static void readBytes(Message message, DataInput in) throws IOException {
        int length = in.readInt();
        if (length >= 0) {
            checked(length, SealedServer.MAX_FRAME_BYTES);
            byte[] bytes = message instanceof BorrowingMessage borrower ? borrower.borrow(length) : new byte[length];
            in.readFully(bytes, 0, length);
            message.setArray(bytes, 0, length);
        }
    }

    /** Reads the only kind of object that the bus sends: the sequence numbers of messages to send again. */
    private static void readNumbers(ObjectMessage message, DataInput in) throws IOException {
        checked(1 - in.readByte(), 0); // the object is present
        short kind = in.readShort();
        if (kind != SEQUENCE_NUMBERS) {
            throw new ProtocolException("an object of kind " + kind);
        }
        int size = checked(in.readInt(), SealedServer.MAX_FRAME_BYTES);
        long first = in.readLong();
        SeqnoList numbers = new SeqnoList(size, first);
        for (int read = 0; read < size; read += Long.SIZE) {
            long word = in.readLong();
            for (int bit = 0; bit < Long.SIZE; bit++) {
                if ((word >>> bit & 1) != 0) {
                    numbers.add(first + read + bit);
                }
            }
        }
        message.setObject(numbers);
    }

    /**
     * Reads the nodes that a discovery message names. The reader of JGroups allocates room for as many nodes as the
     * message announces.
     */
    static List<PingData> discovery(byte[] bytes, int offset, int length) throws IOException {
        return checked(() -> {
            DataInput in = new ByteArrayDataInputStream(bytes, offset, length);
            int count = checked(in.readInt(), length / MIN_PING_BYTES);
            List<PingData> nodes = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                PingData node = new PingData();
                node.readFrom(in);
                nodes.add(node);
            }
            return nodes;
        });
    }

    private static int checked(int number, int most) throws IOException {
        if (number < 0 || number > most) {
            throw new ProtocolException("a number of " + number + ", which is not between 0 and " + most);
        }
        return number;
    }

    /**
     * Reads messages from one sender. Returns the ordered messages first, then the unordered ones; null if there are
     * none of a kind.
     */
    static MessageBatch[] batches(DataInput in, boolean multicast) throws IOException {
        return checked(() -> readBatches(in, multicast));
    }

    private static MessageBatch[] readBatches(DataInput in, boolean multicast)
            throws IOException, ClassNotFoundException {
        Address destination = Util.readAddress(in);
        Address source = Util.readAddress(in);
        int nameLength = in.readShort();
        byte[] name = new byte[Math.max(0, nameLength)];
        in.readFully(name);
        AsciiString cluster = nameLength < 0 ? null : new AsciiString(name);
        int count = checked(in.readInt(), SealedServer.MAX_FRAME_BYTES / MIN_BYTES);
        MessageBatch[] batches = new MessageBatch[2];
        for (int i = 0; i < count; i++) {
            Message message = message(in, in.readShort(), BytesMessage::new).setDest(destination);
            if (message.getSrc() == null) {
                message.setSrc(source);
            }
            boolean outOfBand = message.isFlagSet(Message.Flag.OOB);
            int sort = outOfBand ? 1 : 0;
            if (batches[sort] == null) {
                MessageBatch.Mode mode = outOfBand ? MessageBatch.Mode.OOB : MessageBatch.Mode.REG;
                batches[sort] = new MessageBatch(destination, source, cluster, multicast, mode, count);
            }
            batches[sort].add(message);
        }
        return batches;
    }
}
