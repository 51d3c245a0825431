package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The median time of JSON.SET and JSON.GET for a random field, in a small and in a large document. Pipelines have rows
 * of their own, because a round trip hides most of the server's work.
 */
final class JsonBench {
    private static final int[] DOCUMENT_BYTES = {1 << 10, 1 << 20};
    private static final String VALUE = "\"twenty bytes of text\"";
    private static final int FIELD_BYTES = 32;
    private static final int FIRST_NAME = 100_000;
    private static final int PIPELINE_DEPTH = 32;

    private JsonBench() {}

    static void run(RondoBuild build, long memoryBytes, int calls, Report report) {
        try (Target rondo = build.start(Form.SINGLE, memoryBytes);
                RespConnection connection = rondo.server().connect()) {
            for (int bytes : DOCUMENT_BYTES) {
                String document = IntStream.range(0, bytes / FIELD_BYTES)
                        .mapToObj(i -> "\"" + (FIRST_NAME + i) + "\":" + VALUE)
                        .collect(Collectors.joining(",", "{", "}"));
                require(connection.command("JSON.SET", "doc" + bytes, "$", document));
            }
            report.table(List.of("us for one field", "document of 1 KB", "document of 1 MB", "ratio"));
            for (boolean writes : List.of(true, false)) {
                measure(connection, writes, PIPELINE_DEPTH, calls); // warms up
                report.row(measure(connection, writes, 1, calls));
                report.row(measure(connection, writes, PIPELINE_DEPTH, calls));
            }
        }
    }

    private static List<String> measure(RespConnection connection, boolean writes, int depth, int calls) {
        SplittableRandom random = new SplittableRandom(1);
        String name = writes ? "JSON.SET" : "JSON.GET";
        double[][] timesUs = new double[DOCUMENT_BYTES.length][calls];
        for (int call = 0; call < calls; call++) {
            for (int size = 0; size < DOCUMENT_BYTES.length; size++) {
                String key = "doc" + DOCUMENT_BYTES[size];
                for (int i = 0; i < depth; i++) {
                    String path = "$." + (FIRST_NAME + random.nextInt(DOCUMENT_BYTES[size] / FIELD_BYTES));
                    connection.queue(writes ? List.of(name, key, path, VALUE) : List.of(name, key, path));
                }
                long startNs = System.nanoTime();
                connection.flush();
                for (int i = 0; i < depth; i++) {
                    require(connection.read());
                }
                timesUs[size][call] = (System.nanoTime() - startNs) / 1e3 / depth;
            }
        }
        double smallUs = Measurement.median(timesUs[0]);
        double largeUs = Measurement.median(timesUs[1]);
        return List.of(
                name + ", depth " + depth,
                Report.number(smallUs, 1),
                Report.number(largeUs, 1),
                Report.ratio(largeUs, smallUs));
    }

    private static void require(Reply reply) {
        if (reply.isError()) {
            throw new IllegalStateException(reply.toString());
        }
    }
}
