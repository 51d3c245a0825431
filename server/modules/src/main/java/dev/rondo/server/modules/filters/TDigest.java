package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.util.Arrays;
import java.util.function.IntToLongFunction;

/**
 * A t-digest (Dunning and Ertl, "Computing Extremely Accurate Quantiles Using t-Digests", 2019). A centroid is the mean
 * and the number of some neighbouring observations. A new observation is a centroid of its own, until a write finds the
 * digest full and joins centroids.
 *
 * <p>The centroids are always sorted, and there is no buffer. So a read changes nothing, and Redis's RDB form has room
 * for the whole state.
 */
final class TDigest extends Value implements FieldWriter.Source {
    static final int MAX_COMPRESSION = 1_000_000;
    /** The RDB form has weights as doubles. They are exact up to this number. */
    static final long MAX_OBSERVATIONS = 1L << 53;

    private static final int OBJECT_BYTES = 72;
    private static final int CENTROID_BYTES = Double.BYTES + Long.BYTES;

    private final int compression;
    private double[] means = {};
    private long[] weights = {};
    private boolean sharesArrays; // with a copy
    private int centroids;
    private long observations;
    private long compressions;
    private double min = Double.MAX_VALUE;
    private double max = -Double.MAX_VALUE;

    TDigest(int compression) {
        this.compression = compression;
    }

    int compression() {
        return compression;
    }

    /** As in Redis. One place stays free, because Redis needs it to add to a loaded digest. */
    int capacity() {
        return 6 * compression + 10;
    }

    int centroids() {
        return centroids;
    }

    double mean(int index) {
        return means[index];
    }

    long weight(int index) {
        return weights[index];
    }

    long compressions() {
        return compressions;
    }

    double min() {
        return observations == 0 ? Double.NaN : min;
    }

    double max() {
        return observations == 0 ? Double.NaN : max;
    }

    /** The most memory that so many more centroids can need. */
    long growthBytes(long more) {
        return (long) CENTROID_BYTES * (lengthFor(centroids + more) - means.length);
    }

    private int lengthFor(long count) {
        return count <= means.length ? means.length : (int) Math.min(capacity(), count + count / 2);
    }

    /** Adds at least one finite value. Sorts the array. */
    void add(double[] values) {
        Arrays.sort(values);
        insert(values, index -> 1, values.length);
        min = Math.min(min, values[0]);
        max = Math.max(max, values[values.length - 1]);
    }

    /** Adds each observation of another digest so many times. */
    void add(TDigest other, long times) {
        insert(other.means, index -> other.weights[index] * times, other.centroids);
        min = Math.min(min, other.min);
        max = Math.max(max, other.max);
    }

    private void insert(double[] sorted, IntToLongFunction weightAt, int count) {
        int length = lengthFor((long) centroids + count);
        if (length > means.length || sharesArrays) {
            long[] longer = Arrays.copyOf(weights, length);
            means = Arrays.copyOf(means, length);
            weights = longer;
            sharesArrays = false;
        }
        for (int from = 0, to; from < count; from = to) {
            if (centroids >= capacity() - 1) {
                compress();
            }
            to = from + Math.min(count - from, capacity() - 1 - centroids);
            int unmoved = centroids;
            for (int i = to - 1; i >= from; i--) { // from the end, so that each centroid moves once
                int place = countUpTo(sorted[i], unmoved);
                int target = place + i - from;
                System.arraycopy(means, place, means, target + 1, unmoved - place);
                System.arraycopy(weights, place, weights, target + 1, unmoved - place);
                means[target] = sorted[i];
                weights[target] = weightAt.applyAsLong(i);
                observations += weights[target];
                unmoved = place;
            }
            centroids += to - from;
        }
    }

    /** The number of centroids before {@code end} with a mean of at most this value. */
    int countUpTo(double value, int end) {
        int low = 0;
        for (int high = end; low < high; ) {
            int middle = (low + high) >>> 1;
            if (means[middle] <= value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Uses the scale function k2 of the paper. Only a tiny compression can need more than one pass. */
    private void compress() {
        double scale = (4 * StrictMath.log((double) observations / compression) + 24) / compression;
        for (; centroids > capacity() / 2; scale *= 2) {
            join(scale);
        }
        compressions++;
    }

    private void join(double scale) {
        int kept = 0;
        long below = 0;
        for (int next = 0; next < centroids; kept++) {
            double mean = means[next];
            long weight = weights[next++];
            for (; next < centroids && fits(below, weight + weights[next], scale); next++) {
                weight += weights[next];
                mean = Distribution.between(mean, means[next], (double) weights[next] / weight);
            }
            means[kept] = mean;
            weights[kept] = weight;
            below += weight;
        }
        centroids = kept;
    }

    /** The limit of a weight is proportional to q(1 - q), at the side of the centroid that is nearer to an end. */
    private boolean fits(long below, long weight, double scale) {
        double outside = (double) Math.min(below, observations - below - weight);
        return weight <= scale * outside * (1 - outside / observations);
    }

    @Override
    public DataType<?> type() {
        return FilterType.T_DIGEST;
    }

    /** The number of observations. */
    @Override
    public long size() {
        return observations;
    }

    @Override
    public long pieces() {
        return Table.piecesOf(this);
    }

    @Override
    public long footprintBytes() {
        return OBJECT_BYTES + 2 * ObjectSize.ofArray((long) means.length * Double.BYTES);
    }

    @Override
    public TDigest copy() {
        TDigest copy = new TDigest(compression);
        copy.means = means;
        copy.weights = weights;
        copy.sharesArrays = true;
        sharesArrays = true;
        copy.centroids = centroids;
        copy.observations = observations;
        copy.compressions = compressions;
        copy.min = min;
        copy.max = max;
        return copy;
    }

    @Override
    public void save(FieldWriter out) {
        out.writeDouble(compression);
        out.writeDouble(min);
        out.writeDouble(max);
        out.writeLong(capacity());
        out.writeLong(centroids);
        out.writeLong(0); // the centroids in Redis's buffer
        out.writeLong(compressions);
        out.writeDouble((double) observations);
        out.writeDouble(0); // the weight of the buffer
        out.writeEach(centroids, index -> out.writeDouble(means[index]));
        out.writeEach(centroids, index -> out.writeDouble((double) weights[index]));
    }

    static TDigest load(ModuleReader in) throws RdbFormatException {
        TDigest digest = new TDigest(Fields.positive((long) in.readDouble(), MAX_COMPRESSION, "compression"));
        double min = in.readDouble();
        double max = in.readDouble();
        Fields.check(Double.isFinite(min) && Double.isFinite(max), "range");
        in.readLong(); // the capacity follows from the compression
        int count = (int) Fields.inRange(in.readCount(), 0, digest.capacity(), "number of centroids");
        long buffered = Fields.inRange(in.readLong(), 0, count == 0 ? 1 : 0, "buffer");
        digest.compressions = in.readLong();
        double weight = in.readDouble();
        in.readDouble(); // the weight of the buffer
        if (count > 0) {
            digest.min = min;
            digest.max = max;
            digest.loadCentroids(in, count);
        }
        Fields.check(weight == (double) digest.observations, "weight");
        if (buffered > 0) { // Redis leaves a single observation in its buffer, and does not save the buffer
            digest.add(new double[] {min});
        }
        return digest;
    }

    private void loadCentroids(ModuleReader in, int count) throws RdbFormatException {
        centroids = count;
        means = new double[count];
        weights = new long[count];
        for (int i = 0; i < count; i++) {
            means[i] = in.readDouble();
            Fields.check(means[i] >= (i == 0 ? min : means[i - 1]) && means[i] <= max, "order of centroids");
        }
        for (int i = 0; i < count; i++) {
            weights[i] = Fields.inRange((long) in.readDouble(), 1, MAX_OBSERVATIONS - observations, "weight");
            observations += weights[i];
        }
    }
}
