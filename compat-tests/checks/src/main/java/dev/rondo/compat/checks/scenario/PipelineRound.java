package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline on one new key. Its commands must run in order. After a reply that invites a repeat, no later command may
 * take effect. The check follows all values that the key can have: a command with an unknown outcome may run or not.
 *
 * @param setup writes that ended before the pipeline was sent
 */
record PipelineRound(List<Exchange> setup, List<Exchange> pipeline) implements Round {
    /** The value of the key after a command, and the reply. A string is a list of one element, and nil one of none. */
    private record Result(List<String> value, List<String> reply) {
        Result(List<String> value, int reply) {
            this(value, List.of(Integer.toString(reply)));
        }
    }

    @Override
    public List<Exchange> exchanges() {
        return Stream.concat(setup.stream(), pipeline.stream()).toList();
    }

    @Override
    public List<String> keys() {
        return List.of(pipeline.get(0).word(1));
    }

    @Override
    public List<String> finalRead() {
        String key = keys().get(0);
        return List.of(
                exchanges().stream().anyMatch(each -> each.is("SET")) ? "GET " + key : "LRANGE " + key + " 0 -1");
    }

    @Override
    public boolean isConclusive() {
        return exchanges().stream().allMatch(Exchange::isAcknowledged);
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        List<Exchange> possible = new ArrayList<>(setup);
        boolean isInvited = false;
        for (Exchange each : pipeline) {
            if (isInvited && reportsChange(each)) {
                return new Flaw(
                        Guarantee.PROTOCOL, each.command() + " took effect after a reply that invites a repeat");
            }
            if (!isInvited || each.isAcknowledged()) {
                possible.add(each);
            }
            isInvited |= each.invitesRepeat();
        }
        possible.addAll(outcome);
        // A setup with an unknown outcome can take effect at any time, because its connection may have ended.
        return setup.stream().anyMatch(Exchange::isUnknown) ? null : replay(possible);
    }

    private static boolean reportsChange(Exchange exchange) {
        return exchange.isAcknowledged()
                && !exchange.is("GET")
                && !exchange.is("LRANGE")
                && !exchange.result().isNil()
                && !exchange.result().equals(Reply.integer(0));
    }

    private static @Nullable Flaw replay(List<Exchange> exchanges) {
        Set<List<String>> values = Set.of(List.of());
        for (Exchange each : exchanges) {
            Set<List<String>> next = new HashSet<>(each.isAcknowledged() ? Set.of() : values);
            for (List<String> value : values) {
                Result result = run(each, value);
                if (each.isUnknown() || each.isAcknowledged() && result.reply().equals(texts(each.result()))) {
                    next.add(result.value());
                }
            }
            if (next.isEmpty()) {
                return new Flaw(
                        Guarantee.CURRENT_READS,
                        each.command() + " answered " + each.result() + ", but the commands before leave one of "
                                + values);
            }
            values = next;
        }
        return null;
    }

    private static Result run(Exchange command, List<String> value) {
        int exists = value.isEmpty() ? 0 : 1;
        return switch (command.word(0)) {
            case "GET", "LRANGE" -> new Result(value, value);
            case "DEL" -> new Result(List.of(), exists);
            case "SET" -> new Result(List.of(command.word(2)), List.of("OK"));
            case "SETNX" -> value.isEmpty() ? push(value, command.word(2)) : new Result(value, 0);
            case "RPUSH" -> push(value, command.word(2));
            case "RPUSHX" -> value.isEmpty() ? new Result(value, 0) : push(value, command.word(2));
            case "LPOP" -> new Result(value.subList(exists, value.size()), value.subList(0, exists));
            default -> throw new IllegalArgumentException("there is no model of " + command.command());
        };
    }

    private static Result push(List<String> value, String element) {
        return new Result(Stream.concat(value.stream(), Stream.of(element)).toList(), value.size() + 1);
    }

    private static List<String> texts(Reply reply) {
        if (reply.isNil()) {
            return List.of();
        }
        return reply.items() == null ? List.of(reply.asText()) : reply.asTexts();
    }
}
