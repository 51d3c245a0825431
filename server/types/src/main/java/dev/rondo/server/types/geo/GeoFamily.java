package dev.rondo.server.types.geo;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import java.util.List;

/** The commands on places. Their keys are sorted sets. */
public final class GeoFamily implements CommandFamily {
    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(GeoCommands.commands(), GeoSearchCommands.commands());
    }

    @Override
    public List<String> docGroups() {
        return List.of("geo");
    }
}
