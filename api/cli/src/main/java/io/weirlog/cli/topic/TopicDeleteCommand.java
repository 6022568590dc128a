package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.ShellCommand;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import io.weirlog.v1.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Delete a topic with all its records. Asks for confirmation, in scripts only to erase an unfinished restore.",
            "`weirlog trash restore` can undo the deletion for as long as the records are in the trash."
        })
final class TopicDeleteCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(names = "--if-exists", description = "Succeed if there is no such topic.")
    private boolean ifExists;

    @Option(names = "--erase", description = "Keep nothing in the trash. This cannot be undone.")
    private boolean erase;

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            try {
                delete(client);
            } catch (WeirlogException refused) {
                if (refused.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                    throw refused;
                }
                if (erase && isInTrash(client)) {
                    throw new CommandFailed(
                            "topic %s is deleted already, but not erased: run `%s`"
                                    .formatted(name, ShellCommand.format("weirlog trash empty %s", name)),
                            refused);
                }
                if (!ifExists) {
                    throw refused;
                }
                print(() -> "there is no topic " + name, () -> Json.object("missing", name));
            }
        }
        return ExitCode.OK;
    }

    private void delete(WeirlogClient client) throws CommandFailed {
        var admin = client.admin();
        boolean asks = streams().isInteractive() && !confirmation.isGiven();
        // A script needs --yes only if the command would destroy more than its name says.
        asks = asks
                || (erase && Undo.warn(streams(), client, admin.describeTopic(name), true) && !confirmation.isGiven());
        var undo = Undo.of(streams(), client, name, erase);
        if (asks) {
            var request = DeleteTopicRequest.newBuilder()
                    .setName(name)
                    .setErase(erase)
                    .build();
            var question = (erase ? "Erase" : "Delete") + " topic " + name + "?";
            new Plans(client.calls(), streams())
                    .carryOut(AdminServiceGrpc.getDeleteTopicMethod(), request, confirmation, question, "deleted")
                    .response()
                    .map(DeleteTopicResponse::getArchiveProblem)
                    .filter(problem -> !problem.isEmpty())
                    .ifPresent(streams()::report);
        } else {
            (erase ? admin.eraseTopic(name) : admin.deleteTopicWithWarning(name)).ifPresent(streams()::report);
        }
        print(() -> (erase ? "erased topic " : "deleted topic ") + name, () -> Json.object("deleted", name));
        undo.hintAtTopic();
        if (erase && isInTrash(client)) {
            streams()
                    .report("the trash still has an earlier topic of this name: see `"
                            + ShellCommand.format("weirlog trash list %s", name) + "`");
        }
    }

    private boolean isInTrash(WeirlogClient client) {
        return client.trash().list(name).getEntriesCount() > 0;
    }
}
