package dev.rondo.lua;

import java.util.Arrays;

/** Builds a string for a script. Its buffer counts as memory of the script. */
public final class LuaStringBuilder implements MemoryGauge.Held {
    private static final int SMALL = 64;

    private final VirtualMachine machine;
    private byte[] bytes = new byte[SMALL];
    private int size;

    public LuaStringBuilder(VirtualMachine machine) {
        this.machine = machine;
    }

    /** Returns the number of bytes so far. */
    public int size() {
        return size;
    }

    @Override
    public long bytes() {
        return bytes.length;
    }

    /** Appends the lowest eight bits. */
    public void write(int one) {
        if (size == bytes.length) {
            grow(1);
        }
        bytes[size++] = (byte) one;
    }

    public void write(byte[] all) {
        write(all, 0, all.length);
    }

    public void write(byte[] from, int first, int count) {
        if (count > bytes.length - size) {
            grow(count);
        }
        System.arraycopy(from, first, bytes, size, count);
        size += count;
    }

    private void grow(int more) {
        long least = (long) size + more;
        if (least > VirtualMachine.MAX_STRING_BYTES) {
            throw VirtualMachine.outOfMemory();
        }
        if (bytes.length == SMALL) {
            machine.hold(this);
        }
        int length = (int) Math.min(Math.max(least, 2L * bytes.length), VirtualMachine.MAX_STRING_BYTES);
        machine.spendBytes(length);
        bytes = Arrays.copyOf(bytes, length);
    }

    /** Returns the string. */
    public LuaString build() {
        machine.spendBytes(size);
        return LuaString.of(Arrays.copyOf(bytes, size));
    }
}
