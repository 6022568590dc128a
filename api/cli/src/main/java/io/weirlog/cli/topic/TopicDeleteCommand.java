package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete a topic with all its records. Asks first, except in scripts.")
final class TopicDeleteCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(names = "--if-exists", description = "Succeed if there is no such topic.")
    private boolean ifExists;

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            // Prompt only on a terminal, because existing scripts call this command without --yes.
            if (streams().isInteractive() && !confirmation.isGiven()) {
                var partitions = Quantities.count(
                        client.admin().describeTopic(name).partitions().size(), "partition");
                confirmation.require(
                        streams(), "Delete topic " + name + " and all records in its " + partitions + "?", "deleted");
            }
            client.admin().deleteTopicWithWarning(name).ifPresent(streams()::report);
            print(() -> "deleted topic " + name, () -> Json.object("deleted", name));
        } catch (WeirlogException refused) {
            if (!ifExists || refused.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                throw refused;
            }
            print(() -> "there is no topic " + name, () -> Json.object("missing", name));
        }
        return ExitCode.OK;
    }
}
