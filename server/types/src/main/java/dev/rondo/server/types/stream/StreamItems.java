package dev.rondo.server.types.stream;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.ItemWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A stream as items. They have the fields of {@link StreamCodec}, in the same order. In place of counts, each item
 * begins with its kind. So no item grows with the number of entries, pending entries, consumers or producers.
 */
final class StreamItems {
    private enum Kind {
        NODE,
        COUNTERS,
        GROUP,
        PENDING,
        CONSUMER,
        OWNED,
        RELEASED,
        PRODUCER,
        MESSAGE,
        END
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    private StreamItems() {}

    static final class Writer implements ItemWriter {
        /** Items of one kind that are still to be written. */
        private record Series<T>(Kind kind, Iterator<T> rest, BiConsumer<T, RdbWriter> writer) {
            void writeNext(RdbWriter out) {
                out.writeByte(KINDS.indexOf(kind));
                writer.accept(rest.next(), out);
            }
        }

        private final ArrayDeque<Series<?>> unwritten = new ArrayDeque<>();
        private final StreamValue original;
        private boolean hasBegun;

        Writer(StreamValue original) {
            this.original = original;
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            detach();
            while (!unwritten.isEmpty()) {
                if (unwritten.element().rest.hasNext()) {
                    unwritten.element().writeNext(out);
                    return true;
                }
                unwritten.pop();
            }
            return false;
        }

        @Override
        public void detach() {
            if (hasBegun) {
                return;
            }
            StreamValue stream = original.copy();
            hasBegun = true;
            StreamProducers producers = stream.producers();
            comeNext(
                    new Series<>(
                            Kind.NODE,
                            IntStream.range(0, stream.nodes()).iterator(),
                            (node, out) -> StreamCodec.writeNode(stream, node, out)),
                    new Series<>(Kind.COUNTERS, List.of(stream).iterator(), Writer::writeCounters),
                    new Series<>(Kind.GROUP, stream.groups().iterator(), this::writeGroup),
                    new Series<>(Kind.PRODUCER, producers.messages().entrySet().iterator(), this::writeProducer),
                    new Series<>(Kind.END, List.of(producers).iterator(), Writer::writeEnd));
        }

        private void comeNext(Series<?>... series) {
            for (int i = series.length - 1; i >= 0; i--) {
                unwritten.push(series[i]);
            }
        }

        private static void writeCounters(StreamValue stream, RdbWriter out) {
            StreamCodec.writeCounters(stream, out);
            out.writeLength(stream.producers().durationSeconds());
            out.writeLength(stream.producers().maxMessages());
        }

        private void writeGroup(StreamGroup group, RdbWriter out) {
            out.writeString(group.name());
            StreamCodec.writeNumbers(group.lastId(), out);
            out.writeLength(group.entriesRead());
            comeNext(
                    new Series<>(Kind.PENDING, group.pending().iterator(), Writer::writePending),
                    new Series<>(Kind.CONSUMER, group.consumers().iterator(), this::writeConsumer),
                    new Series<>(Kind.RELEASED, group.released().iterator(), Writer::writeId));
        }

        private void writeConsumer(StreamConsumer consumer, RdbWriter out) {
            out.writeString(consumer.name());
            out.writeLittleEndian(consumer.seenAtMs(), Long.BYTES);
            out.writeLittleEndian(consumer.activeAtMs(), Long.BYTES);
            comeNext(new Series<>(Kind.OWNED, consumer.pending().iterator(), Writer::writeId));
        }

        private static void writePending(PendingEntry entry, RdbWriter out) {
            writeId(entry, out);
            StreamCodec.writeDelivery(entry, out);
        }

        private static void writeId(PendingEntry entry, RdbWriter out) {
            StreamCodec.writeId(entry.id(), out);
        }

        private void writeProducer(Map.Entry<String, Map<String, StreamId>> producer, RdbWriter out) {
            out.writeString(Ascii.bytes(producer.getKey()));
            comeNext(new Series<>(Kind.MESSAGE, producer.getValue().entrySet().iterator(), Writer::writeMessage));
        }

        private static void writeMessage(Map.Entry<String, StreamId> message, RdbWriter out) {
            out.writeString(Ascii.bytes(message.getKey()));
            StreamCodec.writeNumbers(message.getValue(), out);
        }

        private static void writeEnd(StreamProducers producers, RdbWriter out) {
            out.writeLength(producers.added());
            out.writeLength(producers.duplicates());
        }
    }

    static final class Reader implements ItemReader {
        private static final int TYPE = StreamCodec.WITH_RELEASED;
        private static final String MISPLACED = "item of a stream in the wrong place";

        private final StreamValue stream = new StreamValue();
        private @Nullable StreamProducers producers; // null before the counters
        private @Nullable StreamGroup group;
        private @Nullable StreamConsumer consumer;
        private @Nullable String producer;
        private boolean isComplete;

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            int first = in.readByte();
            StreamCodec.check(!isComplete && first < KINDS.size(), MISPLACED);
            Kind kind = KINDS.get(first);
            StreamCodec.check((producers == null) == (kind == Kind.NODE || kind == Kind.COUNTERS), MISPLACED);
            switch (kind) {
                case NODE -> StreamCodec.readNode(stream, in);
                case COUNTERS -> {
                    StreamCodec.readCounters(TYPE, stream, in);
                    producers = StreamCodec.beginProducers(in);
                }
                case GROUP -> {
                    group = StreamCodec.beginGroup(TYPE, stream, in);
                    consumer = null;
                }
                case PENDING -> StreamCodec.readPending(begun(group), in);
                case CONSUMER -> consumer = StreamCodec.readConsumer(TYPE, begun(group), in);
                case OWNED -> StreamCodec.readOwned(begun(group), begun(consumer), in);
                case RELEASED -> StreamCodec.readReleased(begun(group), in);
                case PRODUCER -> producer = Ascii.string(in.readStringBytes());
                case MESSAGE -> StreamCodec.readMessage(begun(producers), begun(producer), in);
                case END -> {
                    StreamCodec.endProducers(stream, begun(producers), in);
                    isComplete = true;
                }
            }
        }

        private static <T> T begun(@Nullable T part) throws RdbFormatException {
            if (part == null) {
                throw new RdbFormatException(MISPLACED);
            }
            return part;
        }

        @Override
        public StreamValue finish() throws RdbFormatException {
            StreamCodec.check(isComplete, "stream without its end");
            for (StreamGroup each : stream.groups()) {
                StreamCodec.endGroup(each);
            }
            return stream;
        }
    }
}
