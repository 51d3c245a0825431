package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouteTest {
    @Test
    void aNewCommandIsRoutedByItsDeclaration() {
        assertEquals(Route.BY_KEYS, route(toy().keys(1, 1, 1)));
        assertEquals(Route.EXCLUSIVE, route(toy().keys(1, 1, 1).blocks(BlockTimeout.secondsAt(-1))));
        assertEquals(Route.MULTI_SHARD, route(toy().keys(1, -1, 3).tips("request_policy:multi_shard")));
        assertEquals(Route.ALL_NODES, route(toy().tips("request_policy:all_shards")));
        assertEquals(
                Route.ALL_SLOTS, route(toy().tips("request_policy:all_shards").wholeKeyspace()));
        assertEquals(Route.LOCAL, route(toy().tips("request_policy:all_nodes").routing(Routing.CONNECTION)));
    }

    @Test
    void aCommandThatCannotBeRoutedCannotBeDeclared() {
        assertRefused("neither keys nor", toy());
        assertRefused("its timeout", toy().keys(1, 1, 1).flags(Flag.BLOCKING));
        assertRefused("request_policy:special", toy().tips("request_policy:special"));
        assertRefused("response_policy:special", toy().tips("request_policy:all_nodes", "response_policy:special"));
        assertRefused("one range of keys", toy().keys(1, -2, 1).tips("request_policy:multi_shard"));
    }

    @Test
    void aCommandOnDataCannotDeclareAScopeWithoutData() {
        for (Routing scope :
                List.of(Routing.CONNECTION, Routing.ANY_NODE, Routing.CLUSTER_STATE, Routing.SUBSCRIBERS)) {
            assertRefused("more than the scope", toy().wholeKeyspace().routing(scope));
            assertRefused("more than the scope", toy().keys(1, 1, 1).routing(scope));
        }
        assertRefused("more than the scope", toy().flags(Flag.WRITE).routing(Routing.ANY_NODE));
        assertRefused("more than the scope", toy().keys(1, 1, 1).wholeKeyspace());
    }

    private static CommandSpec toy() {
        return CommandSpec.command("toy", -1);
    }

    private static Route route(CommandSpec spec) {
        return Route.of(spec.runs(call -> call.reply().ok()));
    }

    private static void assertRefused(String reason, CommandSpec spec) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> route(spec)).getMessage();
        assertTrue(message.contains("toy") && message.contains(reason), message);
    }
}
