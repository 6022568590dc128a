package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "remove", description = "Take the vote of a node, living or gone for good.")
final class ControllerRemoveCommand extends ClientCommand {
    @Parameters(paramLabel = "NODE_ID", description = "The node's number.")
    private int nodeId;

    @Override
    public Integer call() {
        if (nodeId < 0) {
            throw new IllegalArgumentException("NODE_ID is 0 or more");
        }
        try (var client = bootstrap.client()) {
            var voters = client.controllers().remove(Converters.brokerId(nodeId));
            print(() -> ControllerCommand.text(voters), () -> ControllerCommand.json(voters));
        }
        return ExitCode.OK;
    }
}
