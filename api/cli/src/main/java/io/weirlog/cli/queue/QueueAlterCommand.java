package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Plans;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.Plan;
import io.weirlog.v1.PlanTone;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "alter",
        description = "Change a queue's settings or topics. Settings that you do not specify stay" + " unchanged.")
final class QueueAlterCommand extends NamedQueueCommand {
    @Mixin
    private final QueueFlags flags = new QueueFlags();

    @Option(
            names = "--remove-topic",
            paramLabel = "NAME",
            description =
                    "A topic to remove from the queue, with its unfinished jobs; asks for confirmation if it has any."
                            + " May be repeated.")
    private Set<String> removed = new TreeSet<>();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        if (flags.topics().isEmpty() && removed.isEmpty() && flags.settings().isEmpty()) {
            throw new CommandFailed(
                    "nothing to change: give a setting such as --max-attempts, --topic or --remove-topic");
        }
        try (var client = bootstrap.client()) {
            var request = AlterQueueRequest.newBuilder()
                    .setQueue(name)
                    .addAllRemoveTopics(removed)
                    .setSettings(flags.settings().proto());
            flags.topics()
                    .forEach((topic, priority) ->
                            request.addSetTopicsBuilder().setTopic(topic).setPriority(priority));
            var method = QueueServiceGrpc.getAlterQueueMethod();
            var done = removed.isEmpty() || confirmation.isGiven()
                    ? client.calls().call(method, request.build())
                    : new Plans(client.calls(), streams())
                            .carryOut(method, request.build(), this::confirmLoss)
                            .response()
                            .orElseThrow();
            done.getWarningsList().forEach(this::warn);
            var queue = client.queues().status(name);
            print(() -> "altered " + QueueOutput.title(queue), () -> QueueOutput.json(queue));
        }
        return ExitCode.OK;
    }

    /// A plan without terms is that of a broker which cannot tell the loss.
    private void confirmLoss(Plan plan) throws CommandFailed {
        if (!plan.hasTerms()
                || plan.getPartsList().stream().anyMatch(part -> part.getTone() == PlanTone.PLAN_TONE_LOSS)) {
            streams().err().println(Plans.text(plan));
            confirmation.require(streams(), "Change queue " + name + "?", "changed");
        }
    }
}
