package dev.rondo.server.bootstrap.state;

import dev.rondo.server.acl.User;
import dev.rondo.server.config.Config;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the settings and rules of users that nodes before cluster version 3 can't follow. Pure functions. */
final class Version3Settings {
    private static final String UNTIL_FINISH = " in this cluster until 'rondo admin upgrade finish'";

    private static final Map<String, Pattern> SETTINGS = Map.of(
            Config.MAX_MEMORY_POLICY.name(),
            Pattern.compile("(?i)s3fifo|lrm"),
            Config.NOTIFY_KEYSPACE_EVENTS.name(),
            Pattern.compile("[aocSTIV]"),
            Config.IMPORT_MODE.name(),
            Pattern.compile("(?i)yes"));

    /** An older node disables a user with such a rule. Only the commands of modules have a dot. */
    private static final Pattern COMMAND_RULE = Pattern.compile("[+-]("
            + "@(array|json|bloom|cuckoo|cms|topk|tdigest|search|timeseries)|\\w+\\.\\w+|ar\\w+|v\\w+"
            + "|hgetdel|hgetex|hsetex|increx|msetex|xackdel|xcfgset|xdelex|xidmprecord|xnack"
            + "|client\\|(capa|import-source)|script\\|show|cluster\\|(flushslot|syncslots|\\w*migrat\\w+)"
            + "|clusterscan|trimslots|sflush|stralgo|post|host:"
            + ")(\\|.*)?");

    private Version3Settings() {}

    /** The reason to refuse a value of a directive; null if there is none. */
    static @Nullable String refusal(String directive, String value) {
        Pattern newer = SETTINGS.get(directive);
        return newer != null && newer.matcher(value).find() ? directive + " can't be " + value + UNTIL_FINISH : null;
    }

    /** The reason to refuse a user; null if there is none. */
    static @Nullable String refusal(User user) {
        for (User.Permissions permissions : user.permissions()) {
            if (permissions.databases() != null) {
                return "users can't have rules for databases" + UNTIL_FINISH;
            }
            for (String rule : permissions.commands().split(" ", -1)) {
                if (COMMAND_RULE.matcher(rule).matches()) {
                    return "users can't have the rule " + rule + UNTIL_FINISH;
                }
            }
        }
        return null;
    }
}
