package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;

/** Two connections run a script on the same new keys at the same time, with EVAL and then with EVALSHA. */
final class Scripts implements Scenario {
    /** Without spaces, because they separate the arguments of a command. */
    private static final String SOURCE = "return{redis.call('INCR',KEYS[1]),redis.call('INCR',KEYS[2])}";

    private static final String SHA = "73ebbd9211670540afbf13c14427d8ed093ab32f";

    private final Context context;
    private final List<Connections> callers;

    Scripts(Context context) {
        this.context = context;
        this.callers = List.of(context.connect(), context.connect());
    }

    @Override
    public List<Round> play() {
        String first = context.newKey();
        List<String> keys = List.of(first, first + "second");
        String arguments = " 2 " + String.join(" ", keys);
        List<String> calls = List.of("EVAL " + SOURCE + arguments, "EVALSHA " + SHA + arguments);
        callers.forEach(caller -> Pipeline.ask(caller, first, "EXISTS " + first)); // finds the node
        List<Pipeline> sent = callers.stream()
                .map(caller -> Pipeline.send(caller, first, calls))
                .toList();
        List<Exchange> exchanges = new ArrayList<>();
        sent.forEach(each -> exchanges.addAll(each.exchanges()));
        return List.of(new ScriptRound(keys, exchanges));
    }
}
