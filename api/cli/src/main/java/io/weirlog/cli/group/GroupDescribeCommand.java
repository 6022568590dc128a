package io.weirlog.cli.group;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show a group's members, their assigned partitions, and the group's lag.")
final class GroupDescribeCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the group.")
    private String name = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var group = client.groups().describe(name);
            print(() -> GroupOutput.text(group), () -> GroupOutput.json(group));
        }
        return ExitCode.OK;
    }
}
