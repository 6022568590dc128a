package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.JobPlans.describe;
import static io.weirlog.server.grpc.plan.JobPlans.unfinished;
import static io.weirlog.server.grpc.plan.Words.count;
import static io.weirlog.server.grpc.plan.Words.number;

import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.server.config.Units;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.DeadTopics;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AlterQueueResponse;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.DeleteQueueResponse;
import io.weirlog.v1.MeasureTopicsRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.List;

/// Plans the creation, the settings and the deletion of a queue.
final class QueuePlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(QueueServiceGrpc.getCreateQueueMethod(), QueuePlans::create),
            new Planner<>(QueueServiceGrpc.getAlterQueueMethod(), QueuePlans::alter),
            new Planner<>(QueueServiceGrpc.getDeleteQueueMethod(), QueuePlans::delete));

    private static final String GROWING = "Jobs keep arriving, and those are included too.";

    private QueuePlans() {}

    private static void create(CreateQueueRequest request, Draft<CreateQueueResponse> plan) {
        plan.check();
        var name = request.getQueue();
        var change = SettingsMessages.asChange(request).toBuilder();
        if (ConfigQueues.readsOwnTopic(request)) {
            change.addSetTopicsBuilder().setTopic(name);
        }
        if (!request.getSettings().hasDeadTopic() && change.getSetTopicsCount() > 0) {
            change.getSettingsBuilder().setDeadTopic(DeadTopics.defaultName(name));
        }
        sayChange(change.build(), QueueSettings.DEFAULT, plan);
        plan.reports(done -> report("Queue " + name + " was created.", done.getWarningsList()));
    }

    private static void alter(AlterQueueRequest request, Draft<AlterQueueResponse> plan) {
        plan.check();
        var queue = describe(request.getQueue(), plan);
        for (var topic : request.getRemoveTopicsList()) {
            var partitions = queue.getPartitionsList().stream()
                    .filter(one -> one.getTopic().equals(topic) && !one.getOfDeadTopic())
                    .toList();
            long jobs = partitions.stream()
                    .mapToLong(one -> unfinished(one.getFigures()))
                    .sum();
            boolean isKnown = partitions.stream().noneMatch(one -> one.hasProblem());
            var loss = "This drops the unfinished jobs of topic %s: %s%s."
                    .formatted(topic, isKnown ? "" : "at least ", number(jobs));
            plan.loses(topic, jobs, jobs == 0 && isKnown ? "" : loss, GROWING);
        }
        sayChange(request, SettingsMessages.decode(queue), plan);
        plan.reports(done -> report("Queue " + request.getQueue() + " was changed.", done.getWarningsList()));
    }

    private static String report(String done, List<String> warnings) {
        return (done + " " + String.join(" ", warnings)).strip();
    }

    private static void sayChange(AlterQueueRequest change, QueueSettings before, Draft<?> plan) {
        var after = SettingsMessages.apply(change, before);
        for (var topic : after.allTopics()) {
            if (!before.allTopics().contains(topic)) {
                sayAdded(change.getQueue(), topic, after, plan);
            }
        }
        plan.say((after.topics().isEmpty()
                        ? "Queue %s has no topics."
                        : "Workers of queue %s get each new record of %s as a job%s.")
                .formatted(
                        change.getQueue(),
                        String.join(", ", after.topics().keySet()),
                        after.ordered() ? ", one job of a key at a time" : ""));
        plan.say("A lease lasts %s, and a retry waits %s to %s. A job is dead after %s%s."
                .formatted(
                        time(after.leaseMillis()),
                        time(after.backoffMillis()),
                        time(after.backoffMillisMax()),
                        count(after.attemptsMax(), "attempt"),
                        after.crashesMax() > 0 ? " or " + count(after.crashesMax(), "crash", "crashes") : ""));
        after.deadTopic()
                .ifPresentOrElse(
                        topic -> plan.say("Dead jobs go to " + topic + "."),
                        () -> plan.warn("Dead jobs are only counted."));
        if (!after.holds()) {
            plan.warn("Retention also deletes unfinished jobs.");
        }
    }

    private static String time(long millis) {
        return Units.showDuration(Duration.ofMillis(millis));
    }

    private static void sayAdded(String queue, String name, QueueSettings settings, Draft<?> plan) {
        var topic = plan.image().topic(name).orElse(null);
        if (topic == null) {
            plan.say("Topic " + name + " is created.");
            return;
        }
        plan.restsOn(topic.id());
        if (!settings.topics().containsKey(name)) {
            if (DeadTopics.expiresByDefault(topic)) {
                plan.warn("Topic " + name + " is set to keep its records forever.");
            }
            return;
        }
        boolean deletes = QueueRetention.queueOf(topic).equals(queue);
        var measure = MeasureTopicsRequest.newBuilder().setNameContains(name).setPageSize(1);
        plan.tryCall(AdminServiceGrpc.getMeasureTopicsMethod(), measure.build()).stream()
                .flatMap(page -> page.getTopicsList().stream())
                .filter(one -> one.getTopic().equals(name))
                .forEach(one -> plan.aside("Topic " + name + " has " + count(one.getOffsets(), "record") + "."));
        plan.say(
                switch (deletes ? Start.EARLIEST : settings.start()) {
                    case Start.Earliest _ -> "Each stored record of " + name + " becomes a job at once.";
                    case Start.Latest _ -> "The queue skips the stored records of " + name + ".";
                    case Start.At _, Start.Time _, Start.Ago _ ->
                        "The queue skips the records of " + name + " from before its start.";
                });
        if (deletes) {
            plan.loses("The topic's retention.queue names this queue, so finished jobs are deleted for all readers.");
        }
    }

    private static void delete(DeleteQueueRequest request, Draft<DeleteQueueResponse> plan) {
        var queue = describe(request.getQueue(), plan).getSummary();
        long jobs = unfinished(queue.getFigures());
        plan.loses("jobs", jobs, "The workers stop with " + count(jobs, "unfinished job") + " left.", GROWING);
        plan.say("Its topics stay, but the queue forgets which jobs are done: a new queue that begins at their start"
                + " repeats them.");
        plan.reports(_ -> request.getQueue() + " is deleted.");
    }
}
