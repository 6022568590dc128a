package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
        name = "controller",
        description = "List, add and remove the controllers, which store the metadata.",
        subcommands = {ControllerListCommand.class, ControllerAddCommand.class, ControllerRemoveCommand.class})
public final class ControllerCommand {
    static String text(List<BrokerId> voters) {
        return "the controllers are now "
                + voters.stream().map(BrokerId::toString).collect(Collectors.joining(", "));
    }

    static JsonObject json(List<BrokerId> voters) {
        return Json.object("voter_node_ids", Json.ids(voters));
    }
}
