package io.weirlog.cli.group;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Delete a group that has no members, with its committed offsets. Asks for" + " confirmation.")
final class GroupDeleteCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "The name of the group.")
    private String name = "";

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            if (confirmation.isGiven()) {
                client.groups().delete(name);
            } else {
                var request = DeleteGroupRequest.newBuilder().setGroupId(name).build();
                var _ = new Plans(client.calls(), streams())
                        .carryOut(
                                GroupsServiceGrpc.getDeleteGroupMethod(),
                                request,
                                confirmation,
                                "Delete group " + name + "?",
                                "deleted");
            }
            print(() -> "deleted group " + name, () -> Json.object("deleted", name));
        }
        return ExitCode.OK;
    }
}
