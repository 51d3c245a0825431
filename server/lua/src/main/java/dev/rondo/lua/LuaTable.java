package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/**
 * A Lua table.
 *
 * <p>Scripts see in which order {@code next} visits the keys, and they store data that depends on it, such as the JSON
 * of an object. So this class uses the data structure of Lua 5.1:
 *
 * <ul>
 *   <li>An array holds the keys 1 to n, at least half of which are in use.
 *   <li>A hash table holds the other keys. Collisions are chained inside it (Brent's variation of open addressing).
 *       Removed keys keep their position until the table grows.
 * </ul>
 *
 * <p>If a chain gets long, a {@link KeyIndex} finds the keys instead.
 *
 * <p>The methods of this class run no metamethods.
 */
public final class LuaTable {
    private static final Object[] NOTHING = {};
    private static final int[] NO_LINKS = {};
    private static final int MAX_BITS = 26;
    private static final int HEADER_BYTES = 48;
    static final int ELEMENT_BYTES = 4;
    static final int NODE_BYTES = 12;
    /**
     * Length of a chain from which a {@link KeyIndex} is used. Chains get this long only if somebody chooses the keys
     * for that purpose.
     */
    private static final int LONGEST_CHAIN = 64;

    private Object[] array = NOTHING;
    private Object[] keys = NOTHING;
    private Object[] values = NOTHING;
    private int[] links = NO_LINKS; // for each key: 1 + the index of the next key in its chain, or 0
    private @Nullable KeyIndex index; // null while all chains are short; replaces the links otherwise
    private int free; // no position from here on is free
    private @Nullable LuaTable metatable;
    private boolean isReadOnly;
    private boolean isLengthSlow;
    int measuredBy; // ID of the last MemoryGauge that counted it

    public LuaTable() {}

    /** Creates a table with room for {@code elements} elements and {@code fields} other keys. */
    public LuaTable(int elements, int fields) {
        array = elements == 0 ? NOTHING : new Object[elements];
        makeNodes(fields);
    }

    // ---- reading ----

    public @Nullable Object get(@Nullable Object key) {
        if (key instanceof LuaString string) {
            return get(string);
        }
        if (key instanceof Double number) {
            double value = number;
            int element = (int) value;
            if (element == value) {
                return get(element);
            }
        }
        int node = key == null ? -1 : find(key);
        return node < 0 ? null : values[node];
    }

    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object get(LuaString key) {
        if (keys.length == 0) {
            return null;
        }
        int node = key.hashCode() & keys.length - 1;
        Object first = keys[node];
        if (first != key && !(first instanceof LuaString && first.equals(key))) {
            node = findBehind(node, key);
        }
        return node < 0 ? null : values[node];
    }

    public @Nullable Object get(int element) {
        int index = element - 1;
        if (index >= 0 && index < array.length) {
            return array[index];
        }
        int node = findNumber(element);
        return node < 0 ? null : values[node];
    }

    private int find(Object key) {
        if (key instanceof Double number) {
            return findNumber(number);
        }
        if (keys.length == 0) {
            return -1;
        }
        int node = mainPosition(key);
        return key.equals(keys[node]) ? node : findBehind(node, key);
    }

    private int findNumber(double number) {
        if (keys.length == 0) {
            return -1;
        }
        int node = mainPosition(number);
        return keys[node] instanceof Double other && other == number ? node : findBehind(node, number);
    }

    /** Finds a key that is not the first of its chain. Returns -1 if the key is missing. */
    private int findBehind(int first, Object key) {
        int node = links[first] - 1;
        for (int i = 0; node >= 0 && index == null; i++) {
            if (key.equals(keys[node])) {
                return node;
            }
            node = links[node] - 1;
            if (i == LONGEST_CHAIN) {
                index = newIndex();
            }
        }
        return index == null ? -1 : index.find(key);
    }

    private KeyIndex newIndex() {
        KeyIndex made = new KeyIndex();
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != null) {
                made.put(keys[i], i);
            }
        }
        return made;
    }

    /** Returns the main position of a key, at which its chain begins. */
    private int mainPosition(Object key) {
        if (key instanceof LuaString) {
            return key.hashCode() & keys.length - 1;
        }
        if (key instanceof Double number) {
            return mainPosition((double) number);
        }
        if (key instanceof Boolean truth) {
            return (truth ? 1 : 0) & keys.length - 1;
        }
        return key == LightUserdata.NULL ? 0 : System.identityHashCode(key) % oddSize();
    }

    private int mainPosition(double number) {
        if (number == 0) {
            return 0; // for both 0 and -0
        }
        long bits = Double.doubleToRawLongBits(number);
        return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), oddSize());
    }

    private int oddSize() {
        return keys.length - 1 | 1;
    }

    /**
     * Whether {@link #length} had to check every element. This happens only if somebody builds a table for that
     * purpose.
     */
    boolean isLengthSlow() {
        return isLengthSlow;
    }

    /** Returns the result of the operator #: the index of an element without a successor; 0 if there is none. */
    public int length() {
        int present = 0;
        int absent = array.length;
        if (absent == 0 || array[absent - 1] != null) {
            if (keys.length == 0) {
                return absent;
            }
            present = absent;
            absent++;
            while (get(absent) != null) {
                present = absent;
                if (absent > Integer.MAX_VALUE / 2) {
                    isLengthSlow = true;
                    return countElements();
                }
                absent *= 2;
            }
        }
        while (absent - present > 1) {
            int middle = present + absent >>> 1;
            if (get(middle) == null) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    private int countElements() {
        int count = 0;
        while (get(count + 1) != null) {
            count++;
        }
        return count;
    }

    // ---- writing ----

    public boolean isReadOnly() {
        return isReadOnly;
    }

    /** Makes the table refuse changes, or accept them again. Returns the table. */
    public LuaTable readOnly(boolean refuses) {
        isReadOnly = refuses;
        return this;
    }

    private void checkWritable() {
        if (isReadOnly) {
            throw LuaError.ofOperation("Attempt to modify a readonly table");
        }
    }

    /**
     * Sets the value of a key; nil removes it.
     *
     * @throws LuaError if the key is nil or NaN, or if the table is read-only
     */
    public void put(@Nullable Object key, @Nullable Object value) {
        if (key instanceof Double number) {
            double exact = number;
            int element = (int) exact;
            if (element == exact) {
                put(element, value);
                return;
            }
            if (Double.isNaN(exact)) {
                throw LuaError.ofOperation("table index is NaN");
            }
        }
        if (key == null) {
            throw LuaError.ofOperation("table index is nil");
        }
        checkWritable();
        int node = find(key);
        if (node >= 0) {
            values[node] = value;
        } else {
            insert(key, value);
        }
    }

    /** Like {@link #put(Object, Object)}, for a field. */
    public void put(String key, @Nullable Object value) {
        put(LuaString.of(key), value);
    }

    /** Like {@link #put(Object, Object)}, for an element. */
    public void put(int element, @Nullable Object value) {
        checkWritable();
        int index = element - 1;
        if (index >= 0 && index < array.length) {
            array[index] = value;
            return;
        }
        int node = findNumber(element);
        if (node >= 0) {
            values[node] = value;
        } else {
            insert((double) element, value);
        }
    }

    private void insert(Object key, @Nullable Object value) {
        if (keys.length == 0) {
            grow(key, value);
            return;
        }
        int node = mainPosition(key);
        if (values[node] != null) {
            int spare = takeFree();
            if (spare < 0) {
                grow(key, value);
                return;
            }
            int main = mainPosition(keys[node]);
            if (main == node) { // the new key is the second in its chain
                links[spare] = links[node];
                links[node] = spare + 1;
                node = spare;
            } else { // the other key is not at its main position, so it moves
                move(node, spare, main);
            }
        } else if (index != null && keys[node] != null) {
            index.remove(keys[node]);
        }
        keys[node] = key;
        values[node] = value;
        if (index != null) {
            index.put(key, node);
        }
    }

    /** Moves a key to another position. {@code first} is the beginning of its chain. */
    private void move(int from, int to, int first) {
        int before = first;
        for (int i = 0; links[before] != from + 1 && index == null; i++) {
            before = links[before] - 1;
            if (i == LONGEST_CHAIN) {
                index = newIndex();
            }
        }
        keys[to] = keys[from];
        values[to] = values[from];
        if (index != null) {
            index.put(keys[to], to);
            return;
        }
        links[before] = to + 1;
        links[to] = links[from];
        links[from] = 0;
    }

    private int takeFree() {
        while (free > 0) {
            free--;
            if (keys[free] == null) {
                return free;
            }
        }
        return -1;
    }

    // ---- growing ----

    private void makeNodes(int least) {
        index = null;
        if (least == 0) {
            keys = NOTHING;
            values = NOTHING;
            links = NO_LINKS;
            free = 0;
            return;
        }
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(least - 1);
        if (bits > MAX_BITS) {
            throw LuaError.ofOperation("table overflow");
        }
        int size = 1 << bits;
        keys = new Object[size];
        values = new Object[size];
        links = new int[size];
        free = size;
    }

    /** Makes room for one more key and inserts it. */
    private void grow(Object key, @Nullable Object value) {
        int[] elements = new int[MAX_BITS + 1]; // number of keys in (2^(i-1), 2^i]
        int total = 1;
        int numbers = count(key, elements);
        for (int i = 0; i < array.length; i++) {
            if (array[i] != null) {
                elements[bits(i + 1)]++;
                numbers++;
                total++;
            }
        }
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != null) {
                numbers += count(keys[i], elements);
                total++;
            }
        }
        int size = 0;
        int inArray = 0;
        int seen = 0;
        for (int i = 0; i <= MAX_BITS && (1L << i) / 2 < numbers; i++) {
            seen += elements[i];
            if (elements[i] > 0 && seen > (1 << i) / 2) {
                size = 1 << i;
                inArray = seen;
            }
            if (seen == numbers) {
                break;
            }
        }
        resize(size, total - inArray);
        put(key, value);
    }

    private static int bits(int element) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(element - 1);
    }

    private static int count(Object key, int[] elements) {
        if (key instanceof Double number && number >= 1 && number <= 1 << MAX_BITS && number == number.intValue()) {
            elements[bits(number.intValue())]++;
            return 1;
        }
        return 0;
    }

    private void resize(int elements, int fields) {
        Object[] oldArray = array;
        Object[] oldKeys = keys;
        Object[] oldValues = values;
        if (elements != oldArray.length) {
            array = new Object[elements];
            System.arraycopy(oldArray, 0, array, 0, Math.min(elements, oldArray.length));
        }
        makeNodes(fields);
        for (int i = elements; i < oldArray.length; i++) {
            if (oldArray[i] != null) {
                put(i + 1, oldArray[i]);
            }
        }
        for (int i = oldKeys.length - 1; i >= 0; i--) {
            if (oldValues[i] != null) {
                put(oldKeys[i], oldValues[i]);
            }
        }
    }

    /** Makes room for the elements 1 to {@code count}. */
    void ensureElements(int count) {
        if (count > array.length) {
            resize(count, keys.length);
        }
    }

    // ---- visiting ----

    /** Returns the position of the next key; -1 at the end. Iteration starts with -1. */
    public int next(int position) {
        for (int next = position + 1; next < array.length + keys.length; next++) {
            if (valueAt(next) != null) {
                return next;
            }
        }
        return -1;
    }

    public Object keyAt(int position) {
        return position < array.length ? (Object) (position + 1.0) : keys[position - array.length];
    }

    public @Nullable Object valueAt(int position) {
        return position < array.length ? array[position] : values[position - array.length];
    }

    /** Returns the position of a key; -1 for nil, with which iteration starts. */
    public int positionOf(@Nullable Object key) {
        if (key == null) {
            return -1;
        }
        if (key instanceof Double number && number >= 1 && number <= array.length && number == number.intValue()) {
            return number.intValue() - 1;
        }
        int node = find(key);
        if (node < 0) {
            throw LuaError.ofOperation("invalid key to 'next'");
        }
        return array.length + node;
    }

    // ---- metatable, memory ----

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void metatable(@Nullable LuaTable table) {
        checkWritable();
        metatable = table;
    }

    long sizeBytes() {
        long indexBytes = index == null ? 0 : index.sizeBytes();
        return HEADER_BYTES + (long) ELEMENT_BYTES * array.length + (long) NODE_BYTES * keys.length + indexBytes;
    }
}
