package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "delete",
        description = "Delete a queue and the state of its jobs. Its topics stay. Asks for" + " confirmation.")
final class QueueDeleteCommand extends NamedQueueCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            if (confirmation.isGiven()) {
                client.queues().delete(name);
            } else {
                var request = DeleteQueueRequest.newBuilder().setQueue(name).build();
                var _ = new Plans(client.calls(), streams())
                        .carryOut(
                                QueueServiceGrpc.getDeleteQueueMethod(),
                                request,
                                confirmation,
                                "Delete queue " + name + "?",
                                "deleted");
            }
            print(() -> "deleted queue " + name + "; its topics stay", () -> Json.object("deleted", name));
        }
        return ExitCode.OK;
    }
}
