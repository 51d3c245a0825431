package dev.rondo.server.types.set;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.MemberDecoder;
import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.encoding.IntSet;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.rdb.ListpackDuplicates;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encodings of a set: strings, or one string that is a sorted array of integers or a listpack. Stateless. */
final class SetCodec implements ValueCodec<SetValue> {
    private static final int MEMBERS = 2;
    private static final int INTSET = 11;
    private static final int LISTPACK = 20; // new in Redis 7.2, so it is written only for Rondo
    private static final int INTSET_HEADER_BYTES = 8;

    @Override
    public List<Integer> types() {
        return List.of(MEMBERS, INTSET, LISTPACK);
    }

    @Override
    public SetValue read(int type, RdbReader in) throws RdbFormatException {
        return switch (type) {
            case MEMBERS -> readMembers(in);
            case INTSET -> new SetValue(readIntegers(in.readStringBytes()));
            default -> new SetValue(in.readDistinct(1));
        };
    }

    @Override
    public @Nullable MemberDecoder<SetValue> members(int type, RdbReader header) {
        return type == MEMBERS
                ? new MemberDecoder<>(SetValue.class, SetValue::new, (set, in) -> add(set, in.readStringBytes()))
                : null;
    }

    private static void add(SetValue set, byte[] member) throws RdbFormatException {
        if (!set.add(member, Limits.DEFAULT)) {
            throw repeated();
        }
    }

    private static SetValue readMembers(RdbReader in) throws RdbFormatException {
        int count = in.readCount();
        if (count == 0) {
            return new SetValue();
        }
        byte[][] firstMembers = new byte[(int) Math.min(count, Limits.DEFAULT.setEntries())][];
        boolean isSmall = firstMembers.length == count;
        for (int i = 0; i < firstMembers.length; i++) {
            firstMembers[i] = in.readStringBytes();
            isSmall &= firstMembers[i].length <= Limits.DEFAULT.setValueBytes();
        }
        if (isSmall && !Ascii.isLong(firstMembers[0])) { // adding them one by one would compare each with all others
            return fromListpack(Listpack.ofElements(firstMembers));
        }
        SetValue set = SetValue.expecting(firstMembers[0], count, Limits.DEFAULT);
        for (int i = 0; i < count; i++) {
            add(set, i < firstMembers.length ? firstMembers[i] : in.readStringBytes());
        }
        return set;
    }

    private static IntSet readIntegers(byte[] bytes) throws RdbFormatException {
        RdbReader in = new RdbReader(bytes, 0, bytes.length);
        long width = in.readLittleEndian(Integer.BYTES);
        long count = in.readLittleEndian(Integer.BYTES) & 0xffff_ffffL;
        boolean known = width == Short.BYTES || width == Integer.BYTES || width == Long.BYTES;
        if (!known || count * width != bytes.length - INTSET_HEADER_BYTES) {
            throw new RdbFormatException("damaged intset");
        }
        long[] values = new long[(int) count];
        for (int i = 0; i < count; i++) {
            values[i] = in.readLittleEndian((int) width);
            if (i > 0 && values[i - 1] >= values[i]) {
                throw new RdbFormatException("intset out of order");
            }
        }
        return IntSet.ofSorted(values);
    }

    private static SetValue fromListpack(Listpack pack) throws RdbFormatException {
        if (ListpackDuplicates.occurIn(pack, 1)) {
            throw repeated();
        }
        return new SetValue(pack);
    }

    private static RdbFormatException repeated() {
        return new RdbFormatException("member repeated");
    }

    @Override
    public int typeOf(SetValue value) {
        return value.integers() != null ? INTSET : MEMBERS;
    }

    @Override
    public void write(SetValue value, RdbWriter out) {
        IntSet integers = value.integers();
        if (integers != null) {
            out.writeString(bytes(integers));
            return;
        }
        out.writeLength(value.size());
        value.forEach(out::writeString);
    }

    @Override
    public void writeForNode(SetValue value, RdbWriter out) {
        Listpack members = value.pack();
        if (members == null) {
            ValueCodec.super.writeForNode(value, out);
        } else {
            out.writeByte(LISTPACK);
            out.writeListpack(members);
        }
    }

    /** Writes the width in bytes, the count and the numbers. The width is the smallest one that fits all numbers. */
    private static byte[] bytes(IntSet integers) {
        long least = integers.get(0);
        long greatest = integers.get(integers.size() - 1);
        int width = Long.BYTES;
        if (least == (short) least && greatest == (short) greatest) {
            width = Short.BYTES;
        } else if (least == (int) least && greatest == (int) greatest) {
            width = Integer.BYTES;
        }
        RdbWriter out = new RdbWriter(INTSET_HEADER_BYTES + width * integers.size());
        out.writeLittleEndian(width, Integer.BYTES);
        out.writeLittleEndian(integers.size(), Integer.BYTES);
        for (int i = 0; i < integers.size(); i++) {
            out.writeLittleEndian(integers.get(i), width);
        }
        return out.toByteArray();
    }

    @Override
    public MemberItems<?> itemWriter(SetValue set) {
        return new MemberItems<byte[]>(set) {
            @Override
            protected long scan(long from) {
                return set.scan(from, member -> found(member, member));
            }

            @Override
            protected byte @Nullable [] find(byte[] name) {
                return set.contains(name) ? name : null;
            }

            @Override
            protected void write(byte[] member, RdbWriter out) {
                out.writeString(member);
            }
        };
    }

    @Override
    public ItemReader itemReader(int type) {
        SetValue set = new SetValue();
        return ItemReader.of(set, in -> set.add(in.readStringBytes(), Limits.DEFAULT));
    }
}
