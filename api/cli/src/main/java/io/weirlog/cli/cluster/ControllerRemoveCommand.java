package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "remove", description = "Remove a node from the controller quorum, whether it is running or not.")
final class ControllerRemoveCommand extends ClientCommand {
    @Parameters(paramLabel = "NODE_ID", description = "The node's node.id.")
    private int nodeId;

    @Override
    public Integer call() {
        if (nodeId < 0) {
            throw new IllegalArgumentException("NODE_ID must not be negative: " + nodeId);
        }
        try (var client = bootstrap.client()) {
            var voters = client.controllers().remove(Converters.brokerId(nodeId));
            print(() -> ControllerCommand.text(voters), () -> ControllerCommand.json(voters));
        }
        return ExitCode.OK;
    }
}
