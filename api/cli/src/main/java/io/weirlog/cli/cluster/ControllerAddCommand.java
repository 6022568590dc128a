package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description =
                "Add a node to the controller quorum. The node must be running, and waiting to" + " join the quorum.")
final class ControllerAddCommand extends ClientCommand {
    @Parameters(paramLabel = "NODE_ID", description = "The node's node.id.")
    private int nodeId;

    @Option(
            names = "--address",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The address at which the other controllers reach the node: a stable host name, and the"
                    + " node's raft.port.")
    private String address = "";

    @Override
    public Integer call() {
        if (nodeId < 0) {
            throw new IllegalArgumentException("NODE_ID must not be negative: " + nodeId);
        }
        try (var client = bootstrap.client()) {
            var voters = client.controllers().add(Converters.brokerId(nodeId), address);
            print(() -> ControllerCommand.text(voters), () -> ControllerCommand.json(voters));
        }
        return ExitCode.OK;
    }
}
