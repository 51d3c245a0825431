package dev.rondo.server.cli.transfer;

import dev.rondo.server.backup.BackupSourceStatus;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.ClusterLinks.LinkedNode;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.backup.store.Supplement;
import dev.rondo.server.bootstrap.AllTypes;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * {@code rondo restore}: writes a backup to a running cluster or server, as a client. So size and commit mode do not
 * matter. It writes nothing before it knows that the backup is intact and, unless forced, that it fits.
 *
 * <p>The order is: settings that the keys need, keys, the other settings, users.
 */
public final class Restore {
    private static final Remote.Names TARGET = Remote.Names.of("--to");
    private static final String REPLACE = "--replace";
    private static final String KEEP = "--keep-existing";
    static final String FORCE = "--force";

    private static final int MAX_SURVEYS = 20;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ParseResult options;
    private final PrintStream out;
    private final PrintStream err;
    /** What a failure at this moment would mean for the target. */
    private String outcome = "Nothing was restored.";

    private Restore(ParseResult options, PrintStream out, PrintStream err) {
        this.options = options;
        this.out = out;
        this.err = err;
    }

    /** The subcommand and its options. */
    public static CommandSpec spec() {
        CommandSpec spec = BackupCommand.withLocation(
                "Fills an empty cluster or server of any size and commit mode from a backup.",
                "BACKUP",
                "as rondo backup list shows it");
        TARGET.addTo(spec);
        spec.addOption(OptionSpec.builder(optionFor(Supplement.USERS))
                .type(boolean.class)
                .description("also restore the users, with their passwords and permissions")
                .build());
        spec.addOption(OptionSpec.builder(optionFor(Supplement.SETTINGS))
                .type(boolean.class)
                .description("also restore the settings of the cluster")
                .build());
        spec.addOption(OptionSpec.builder(REPLACE)
                .type(boolean.class)
                .description("accept a cluster with keys, and overwrite those that the backup has")
                .build());
        spec.addOption(OptionSpec.builder(FORCE)
                .type(boolean.class)
                .description("begin even if the backup does not fit beside the present keys")
                .build());
        return spec.addOption(OptionSpec.builder(KEEP)
                .type(boolean.class)
                .description("accept a cluster with keys, and add only the missing ones")
                .build());
    }

    /** Runs the restore. Returns the exit code. */
    public static int run(ParseResult options, PrintStream out, PrintStream err) {
        Restore restore = new Restore(options, out, err);
        try (BackupStore store = BackupCommand.storeOf(options)) {
            restore.run(store, TARGET.read(options));
            return 0;
        } catch (IOException e) {
            err.println("rondo: " + e.getMessage());
        } catch (JedisException e) {
            err.println("rondo: " + Remote.reason(e));
        }
        err.println(restore.outcome);
        return 1;
    }

    private void run(BackupStore store, Remote target) throws IOException {
        boolean keeps = options.hasMatchedOption(KEEP);
        boolean replaces = options.hasMatchedOption(REPLACE);
        if (keeps && replaces) {
            throw new IOException(REPLACE + " and " + KEEP + " exclude one another");
        }
        String remedy = " Remove the cause, and run it again with " + (keeps ? KEEP : REPLACE) + " " + FORCE + ".";
        StoredBackup backup = choose(store);
        try (ClusterLinks links = target.links()) {
            BackupSourceStatus status = survey(links).get(0).status();
            List<RestoreStep> steps = plan(backup, target, status);
            List<LinkedNode> before = check(backup, links, keeps || replaces, options.hasMatchedOption(FORCE), err);

            outcome = "The restore is incomplete." + remedy;
            begin(steps, target);
            try (KeyCopier copier = new KeyCopier(target, !keeps)) {
                try (ProgressBar bar = new ProgressBar("Restoring", err)) {
                    backup.read(AllTypes.TYPES, copier, bar);
                }
                copier.finish();
                checkUndisturbed(before, survey(links));
                Import.print(copier, out);
            }
            outcome = "The restore is incomplete: the keys are there, but users or settings may be missing." + remedy;
            finish(steps, target);
            report(backup, steps, status);
        }
    }

    /** Reads and checks the settings and users that were asked for. The users come last. */
    private List<RestoreStep> plan(StoredBackup backup, Remote target, BackupSourceStatus status) throws IOException {
        List<RestoreStep> steps = new ArrayList<>();
        try (Jedis client = new Jedis(target.connection())) {
            if (isWanted(Supplement.SETTINGS)) {
                steps.add(new SettingsRestore(backup.read(Supplement.SETTINGS), client, status));
            }
            if (isWanted(Supplement.USERS)) {
                steps.add(new UsersRestore(backup.read(Supplement.USERS), client));
            }
        }
        return steps;
    }

    private void begin(List<RestoreStep> steps, Remote target) {
        if (!steps.isEmpty()) {
            try (Jedis client = new Jedis(target.connection())) {
                steps.forEach(step -> step.beforeKeys(client, out));
            }
        }
    }

    /** Makes the last connection. Afterwards, the password of this restore may be invalid. */
    private static void finish(List<RestoreStep> steps, Remote target) throws IOException {
        if (!steps.isEmpty()) {
            try (Jedis client = new Jedis(target.connection())) {
                for (RestoreStep step : steps) {
                    step.afterKeys(client);
                }
            }
        }
    }

    private void report(StoredBackup backup, List<RestoreStep> steps, BackupSourceStatus status) {
        steps.forEach(step -> step.report(out));
        for (Supplement each : Supplement.values()) {
            if (backup.manifest().has(each) && !isWanted(each)) {
                out.println("The backup's " + each.noun() + " were left out; " + optionFor(each) + " restores them.");
            }
        }
        if (!steps.isEmpty() && status.cluster().isEmpty()) {
            out.println("A single server forgets users and settings when it stops."
                    + " Run CONFIG REWRITE, and ACL SAVE if it has an aclfile.");
        }
    }

    private boolean isWanted(Supplement supplement) {
        return options.hasMatchedOption(optionFor(supplement));
    }

    private static String optionFor(Supplement supplement) {
        return "--with-" + supplement.noun();
    }

    /** Never guesses: after an accident, the newest backup can be the wrong one. */
    private static StoredBackup choose(BackupStore store) throws IOException {
        List<StoredBackup> all = BackupCommand.backupsIn(store);
        if (all.size() > 1) {
            throw new IOException(
                    store.locate("") + " has " + all.size() + " backups; name one that rondo backup list shows");
        }
        return all.get(0);
    }

    private static List<LinkedNode> check(
            StoredBackup backup, ClusterLinks links, boolean mayHaveKeys, boolean isForced, PrintStream err)
            throws IOException {
        long keys =
                survey(links).stream().mapToLong(node -> node.status().keys()).sum();
        if (keys > 0 && !mayHaveKeys) {
            throw new IOException("the cluster has " + keys + " keys; empty it, or add " + KEEP + " or " + REPLACE);
        }
        Demand demand = new Demand("backup");
        try (ProgressBar bar = new ProgressBar("Verifying", err)) {
            backup.read(AllTypes.TYPES, demand, bar);
        }
        List<LinkedNode> nodes = survey(links);
        for (LinkedNode node : nodes) {
            demand.checkDatabases(node.address(), node.status());
            if (!isForced) {
                demand.checkRoom(node.address(), node.status());
            }
        }
        return nodes;
    }

    /** Asks all nodes. They answer one after the other, so a slot that moves can seem to have no node. */
    private static List<LinkedNode> survey(ClusterLinks links) throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<LinkedNode> nodes = links.connect(absent -> {});
            links.close();
            BitSet unserved = SlotRanges.all();
            nodes.forEach(node -> unserved.andNot(node.status().served()));
            if (unserved.isEmpty()) {
                return nodes;
            }
            if (attempt == MAX_SURVEYS) {
                throw new IOException("no node that can be reached serves " + unserved.cardinality() + " of the slots");
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Evictions lose keys without an error. So can a failover, except with Raft. */
    private static void checkUndisturbed(List<LinkedNode> before, List<LinkedNode> after) throws IOException {
        Map<String, BackupSourceStatus> now = new HashMap<>();
        after.forEach(node -> now.put(node.status().run(), node.status()));
        for (LinkedNode node : before) {
            BackupSourceStatus status = now.get(node.status().run());
            if (status == null && !node.status().needsCommonCut()) {
                throw new IOException(node.address() + " has stopped meanwhile, and may have lost keys");
            }
            if (status != null && status.evictedKeys() > node.status().evictedKeys()) {
                throw new IOException(node.address() + " has too little memory, and has evicted keys meanwhile");
            }
        }
    }
}
