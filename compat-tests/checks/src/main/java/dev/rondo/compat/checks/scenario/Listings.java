package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates keys at the client's port, and lists them at once with KEYS or SCAN. With shards, it asks a gateway: the
 * main port answers for one node, and a slot can move between the replies of two nodes.
 */
final class Listings implements Scenario {
    private static final int MAX_PAGES = 1000;

    private final Context context;
    private final Connections writer;
    private final Connections reader;

    Listings(Context context) {
        this.context = context;
        this.writer = context.connect();
        this.reader = context.connect(context.cluster.form().plainPort(), Context.TIMEOUT_MS);
    }

    @Override
    public List<Round> play() {
        String prefix = context.newPrefix();
        NewKeys created = NewKeys.create(context, writer, prefix);
        List<Exchange> listing = context.random.nextBoolean()
                ? List.of(Pipeline.ask(reader, prefix, "KEYS " + prefix + "*"))
                : scan(prefix);
        return List.of(new ListingRound(created, listing));
    }

    private List<Exchange> scan(String prefix) {
        List<Exchange> pages = new ArrayList<>();
        String cursor = "0";
        do {
            Exchange page = Pipeline.ask(reader, prefix, "SCAN " + cursor + " MATCH " + prefix + "* COUNT 5000");
            pages.add(page);
            cursor = page.isAcknowledged() ? ListingRound.cursorOf(page) : "0";
        } while (!cursor.equals("0") && pages.size() < MAX_PAGES);
        return pages;
    }
}
