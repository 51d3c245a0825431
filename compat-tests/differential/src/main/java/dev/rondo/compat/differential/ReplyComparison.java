package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the replies on one connection, in order. It tracks MULTI and EXEC, so that each element in the reply to EXEC
 * is compared by the rule of the queued command.
 */
final class ReplyComparison {
    private static final Reply QUEUED = Reply.status("QUEUED");

    private final Differences differences;
    private final Map<String, Integer> explained;
    private final List<Command> queued = new ArrayList<>();

    /** @param explained counts the known differences that occur, by reason */
    ReplyComparison(Differences differences, Map<String, Integer> explained) {
        this.differences = differences;
        this.explained = explained;
    }

    /** Describes the difference between the two replies to this command, if there is one. */
    Optional<String> difference(Command command, Reply model, Reply candidate) {
        if (model.equals(QUEUED) && candidate.equals(QUEUED)) {
            queued.add(command);
            return Optional.empty();
        }
        List<Command> transaction = List.copyOf(queued);
        if (endsTransaction(command.name(), model)) {
            queued.clear();
        }
        if (command.name().equals("EXEC") && isResultOf(transaction, model) && isResultOf(transaction, candidate)) {
            return differenceInside(transaction, model.asList(), candidate.asList());
        }
        return differenceOf(command, command.name().equals("EXEC") ? transaction : List.of(), model, candidate);
    }

    private static boolean endsTransaction(String name, Reply model) {
        return switch (name) {
            case "EXEC", "DISCARD" -> true;
            case "RESET" -> !model.isError();
            default -> false;
        };
    }

    private static boolean isResultOf(List<Command> transaction, Reply reply) {
        return reply.type() == Reply.Type.ARRAY
                && reply.items() != null
                && reply.asList().size() == transaction.size();
    }

    private Optional<String> differenceInside(List<Command> transaction, List<Reply> model, List<Reply> candidate) {
        for (int i = 0; i < transaction.size(); i++) {
            Optional<String> difference = differenceOf(transaction.get(i), List.of(), model.get(i), candidate.get(i));
            if (difference.isPresent()) {
                return difference.map("in EXEC, "::concat);
            }
        }
        return Optional.empty();
    }

    /** @param executed the queued commands if the command is EXEC, otherwise none */
    private Optional<String> differenceOf(Command command, List<Command> executed, Reply model, Reply candidate) {
        if (command.rule().same(model, candidate)) {
            return Optional.empty();
        }
        Optional<String> reason =
                differences.reasonFor(command, model, candidate).or(() -> differences.reasonToRefuse(executed, model));
        if (reason.isPresent() && Differences.leavesOtherData(reason.get())) {
            throw new EndOfEpisodeException("the rest of an episode is left out: " + reason.get(), null);
        }
        if (reason.isPresent()) {
            explained.merge(reason.get(), 1, Integer::sum);
            return Optional.empty();
        }
        return Optional.of(command + "\n    model:     " + model + "\n    candidate: " + candidate);
    }
}
