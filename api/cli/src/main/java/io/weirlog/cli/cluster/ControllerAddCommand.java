package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "add", description = "Let a node vote that was started to join and waits.")
final class ControllerAddCommand extends ClientCommand {
    @Parameters(paramLabel = "NODE_ID", description = "The node's number.")
    private int nodeId;

    @Option(
            names = "--address",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Where the other controllers reach it: a name that moves with it, and its raft.port.")
    private String address = "";

    @Override
    public Integer call() {
        if (nodeId < 0) {
            throw new IllegalArgumentException("NODE_ID is 0 or more");
        }
        try (var client = bootstrap.client()) {
            var voters = client.controllers().add(Converters.brokerId(nodeId), address);
            print(() -> ControllerCommand.text(voters), () -> ControllerCommand.json(voters));
        }
        return ExitCode.OK;
    }
}
