package io.weirlog.server.queue.routing;

import io.weirlog.common.InvariantViolation;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.StartPosition;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts a queue's settings from and to the contract's messages. The machine validates their values.
public final class SettingsMessages {
    private SettingsMessages() {}

    /// Refuses the changes that [#apply] cannot represent.
    static void check(AlterQueueRequest change) {
        var settings = change.getSettings();
        if (settings.getStart().hasOffset()) {
            throw ProblemException.invalid("`start` cannot be an offset: use SeekQueue for single partitions");
        }
        if (settings.hasStart() && settings.hasStartAgo()) {
            throw ProblemException.invalid("`start` and `start_ago` exclude each other");
        }
        if (settings.getIsolation() == Isolation.UNRECOGNIZED) {
            throw ProblemException.invalid("`isolation` is unknown: " + settings.getIsolationValue());
        }
        if (Math.max(change.getSetTopicsCount(), change.getRemoveTopicsCount()) > QueueLimits.TOPICS_MAX) {
            throw ProblemException.invalid("a queue has at most " + QueueLimits.TOPICS_MAX + " topics");
        }
        namedTopics(change).stream()
                .filter(topic -> InternalTopics.isReadOnly(topic))
                .findFirst()
                .ifPresent(topic -> {
                    throw new ProblemException(ServerProblems.internalTopic(topic));
                });
    }

    /// Returns why no queue can have these settings.
    public static Optional<String> problem(AlterQueueRequest change) {
        try {
            check(change);
            return apply(change, QueueSettings.DEFAULT).problem();
        } catch (ProblemException refused) {
            return Optional.of(refused.problem().getMessage());
        }
    }

    /// Returns the topics that the change lets the queue read or write.
    public static List<String> namedTopics(AlterQueueRequest change) {
        return Stream.concat(
                        change.getSetTopicsList().stream().map(QueueTopic::getTopic),
                        Stream.of(change.getSettings().getDeadTopic()).filter(name -> !name.isEmpty()))
                .toList();
    }

    /// Returns the topics that a new queue would hold.
    public static List<String> heldTopics(CreateQueueRequest request) {
        return apply(asChange(request), QueueSettings.DEFAULT).heldSince(QueueSettings.DEFAULT);
    }

    /// Returns a new queue's differences from the defaults.
    public static AlterQueueRequest asChange(CreateQueueRequest request) {
        return AlterQueueRequest.newBuilder()
                .setQueue(request.getQueue())
                .addAllSetTopics(request.getTopicsList())
                .setSettings(request.getSettings())
                .setValidateOnly(request.getValidateOnly())
                .build();
    }

    public static QueueSettings apply(AlterQueueRequest change, QueueSettings before) {
        var given = change.getSettings();
        var topics = new TreeMap<>(before.topics());
        change.getRemoveTopicsList().forEach(topics::remove);
        change.getSetTopicsList().forEach(topic -> topics.put(topic.getTopic(), topic.getPriority()));
        var labels = new TreeMap<>(before.labels());
        labels.putAll(given.getShareConfigsMap());
        labels.values().removeIf(String::isEmpty);
        long backoff = given.hasBackoff() ? ProtoTimes.millis(given.getBackoff()) : before.backoffMillis();
        return before.toBuilder()
                .topics(topics)
                .labels(labels)
                .paused(given.hasPaused() ? given.getPaused() : before.paused())
                .crashesMax(given.hasMaxCrashes() ? given.getMaxCrashes() : before.crashesMax())
                .jitter(given.hasJitter() ? given.getJitter() : before.jitter())
                .hold(given.hasHold() ? given.getHold() : before.hold())
                .start(start(given).orElse(before.start()))
                .leaseMillis(given.hasLease() ? ProtoTimes.millis(given.getLease()) : before.leaseMillis())
                .attemptsMax(given.hasMaxAttempts() ? given.getMaxAttempts() : before.attemptsMax())
                .backoffMillis(backoff)
                .backoffMillisMax(
                        given.hasMaxBackoff()
                                ? ProtoTimes.millis(given.getMaxBackoff())
                                : Math.max(backoff, before.backoffMillisMax()))
                .openMax(given.hasMaxOpenJobs() ? given.getMaxOpenJobs() : before.openMax())
                .ordered(given.hasOrderByKey() ? given.getOrderByKey() : before.ordered())
                .committedOnly(
                        given.getIsolation() == Isolation.ISOLATION_UNSPECIFIED
                                ? before.committedOnly()
                                : given.getIsolation() == Isolation.ISOLATION_READ_COMMITTED)
                .deadTopic(
                        given.hasDeadTopic()
                                ? Optional.of(given.getDeadTopic()).filter(name -> !name.isEmpty())
                                : before.deadTopic())
                .declinesDeadTopic(given.hasDeadTopic() ? given.getDeadTopic().isEmpty() : before.declinesDeadTopic())
                .build();
    }

    /// Names a new queue's settings for retries, because a coordinator of version 0.6.0 has other defaults for them.
    static AlterQueueRequest withRetries(AlterQueueRequest creation, QueueSettings settings) {
        var complete = creation.toBuilder();
        complete.getSettingsBuilder()
                .setMaxAttempts(settings.attemptsMax())
                .setMaxBackoff(ProtoTimes.duration(settings.backoffMillisMax()))
                .setMaxCrashes(settings.crashesMax())
                .setJitter(settings.jitter());
        return complete.build();
    }

    /// Turns the settings of a description into those of a request. A description leaves out what is switched off.
    public static io.weirlog.v1.QueueSettings.Builder explicit(io.weirlog.v1.QueueSettings described) {
        return described.toBuilder().setMaxCrashes(described.getMaxCrashes()).setJitter(described.getJitter());
    }

    /// Returns whether a cluster below feature level 7 has described the settings. Such a description cannot say
    /// whether the queue has declined a dead topic.
    public static boolean precedesHolds(io.weirlog.v1.QueueSettings described) {
        return !described.hasHold();
    }

    /// Returns whether a queue with these settings holds its topics at feature level 7.
    public static boolean holds(io.weirlog.v1.QueueSettings described) {
        return apply(AlterQueueRequest.newBuilder().setSettings(described).build(), QueueSettings.DEFAULT)
                .holds();
    }

    private static Optional<Start> start(io.weirlog.v1.QueueSettings given) {
        if (given.hasStartAgo()) {
            return Optional.of(new Start.Ago(ProtoTimes.millis(given.getStartAgo())));
        }
        return switch (given.getStart().getPositionCase()) {
            case EARLIEST -> Optional.of(Start.EARLIEST);
            case LATEST -> Optional.of(Start.LATEST);
            case TIMESTAMP ->
                Optional.of(new Start.Time(RecordCodec.millis(given.getStart().getTimestamp())));
            case OFFSET, POSITION_NOT_SET -> Optional.empty();
        };
    }

    public static QueueSettings decode(DescribeQueueResponse queue) {
        return apply(
                AlterQueueRequest.newBuilder()
                        .addAllSetTopics(queue.getSummary().getTopicsList())
                        .setSettings(explicit(queue.getSettings()))
                        .build(),
                QueueSettings.DEFAULT);
    }

    static io.weirlog.v1.QueueSettings encode(QueueSettings settings) {
        var message = io.weirlog.v1.QueueSettings.newBuilder()
                .setLease(ProtoTimes.duration(settings.leaseMillis()))
                .setMaxAttempts(settings.attemptsMax())
                .setBackoff(ProtoTimes.duration(settings.backoffMillis()))
                .setMaxBackoff(ProtoTimes.duration(settings.backoffMillisMax()))
                .setMaxOpenJobs(settings.openMax())
                .setOrderByKey(settings.ordered())
                .setHold(settings.hold())
                .setIsolation(isolation(settings))
                .setDeadTopic(settings.deadTopic().orElse(""))
                .putAllShareConfigs(settings.labels());
        if (settings.paused()) {
            message.setPaused(true);
        }
        if (settings.crashesMax() > 0) {
            message.setMaxCrashes(settings.crashesMax());
        }
        if (settings.jitter()) {
            message.setJitter(true);
        }
        return settings.start() instanceof Start.Ago(var millis)
                ? message.setStartAgo(ProtoTimes.duration(millis)).build()
                : message.setStart(position(settings.start())).build();
    }

    static Isolation isolation(QueueSettings settings) {
        return settings.committedOnly() ? Isolation.ISOLATION_READ_COMMITTED : Isolation.ISOLATION_READ_UNCOMMITTED;
    }

    /// Converts a start to a position. The caller must resolve a relative time first.
    public static StartPosition position(Start start) {
        var position = StartPosition.newBuilder();
        switch (start) {
            case Start.Earliest() -> position.setEarliest(StartPosition.Earliest.getDefaultInstance());
            case Start.Latest() -> position.setLatest(StartPosition.Latest.getDefaultInstance());
            case Start.At(var offset) -> position.setOffset(offset.value());
            case Start.Time(var millis) -> position.setTimestamp(ProtoTimes.timestamp(millis));
            case Start.Ago _ -> throw new InvariantViolation("a position with a relative time");
        }
        return position.build();
    }
}
