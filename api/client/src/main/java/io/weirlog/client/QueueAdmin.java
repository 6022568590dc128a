package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SeekQueueResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Makes the administrative calls of [Queues].
final class QueueAdmin {
    private static final String DEAD_SUFFIX = ".dead";
    private static final int CRASH_LIMIT_LEVEL = 4;

    private final UnaryCalls calls;
    private final Admin admin;
    private final Duration timeout;

    QueueAdmin(UnaryCalls calls, Admin admin) {
        this.calls = calls;
        this.admin = admin;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Returns the broker's warnings.
    List<String> create(String queue, Map<String, Integer> topics, QueueSettings settings) {
        requireSupport(settings);
        var dead = settings.proto().hasDeadTopic() ? settings.proto().getDeadTopic() : queue + DEAD_SUFFIX;
        var request = CreateQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllTopics(QueueProtos.topics(topics))
                .setSettings(settings.proto().toBuilder().setDeadTopic(dead))
                .setRequestId(ToProto.newRequestId())
                .build();
        return creatingTopics(
                topics.isEmpty() ? List.of(queue, dead) : List.of(dead),
                () -> calls.call(QueueServiceGrpc.getCreateQueueMethod(), request, timeout)
                        .getWarningsList());
    }

    /// Returns the broker's warnings.
    List<String> alter(String queue, Map<String, Integer> topics, Set<String> removedTopics, QueueSettings settings) {
        requireSupport(settings);
        var request = AlterQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllSetTopics(QueueProtos.topics(topics))
                .addAllRemoveTopics(removedTopics)
                .setSettings(settings.proto())
                .build();
        return creatingTopics(
                List.of(settings.proto().getDeadTopic()),
                () -> calls.call(QueueServiceGrpc.getAlterQueueMethod(), request, timeout)
                        .getWarningsList());
    }

    /// Rejects a crash limit below feature level 4, because an older broker would silently ignore it.
    private void requireSupport(QueueSettings settings) {
        if (settings.proto().hasMaxCrashes() && admin.describeCluster().featureLevel() < CRASH_LIMIT_LEVEL) {
            throw WeirlogException.local(
                    Status.Code.UNIMPLEMENTED,
                    ErrorReason.ERROR_REASON_UNSUPPORTED,
                    "a crash limit needs feature level " + CRASH_LIMIT_LEVEL + ": run weirlog cluster upgrade");
        }
    }

    /// Creates a topic only if the broker reports it missing, so that users of existing topics need no right to create
    /// one.
    private <R> R creatingTopics(List<String> topics, Supplier<R> call) {
        var creatable = new HashSet<>(topics);
        while (true) {
            try {
                return call.get();
            } catch (WeirlogException e) {
                var topic = e.metadata().get("topic");
                if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC || topic == null || !creatable.remove(topic)) {
                    throw e;
                }
                createTopic(topic);
            }
        }
    }

    private void createTopic(String topic) {
        try {
            admin.createTopic(NewTopic.named(topic));
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_TOPIC_EXISTS) {
                throw e;
            }
        }
    }

    /// Passes on the queues of all pages, and returns the errors of unreachable coordinators.
    List<WeirlogException> list(Consumer<QueueSummary> queues) {
        var problems = new ArrayList<Problem>();
        var request = ListQueuesRequest.getDefaultInstance();
        for (var page : calls.pages(QueueServiceGrpc.getListQueuesMethod(), request, timeout)) {
            page.getQueuesList().forEach(queues);
            problems.addAll(page.getProblemsList());
        }
        return FromProto.unreachable(problems);
    }

    Map<PartitionRef, Long> planSeek(String queue, Optional<String> topic, OptionalInt partition, StartAt to) {
        var seek = QueueSeek.newBuilder().setTopic(topic.orElse("")).setPosition(ToProto.start(to));
        partition.ifPresent(seek::setPartition);
        var request = SeekQueueRequest.newBuilder()
                .setQueue(queue)
                .addSeeks(seek)
                .setValidateOnly(true)
                .build();
        var offsets = new TreeMap<PartitionRef, Long>();
        for (var position : calls.call(QueueServiceGrpc.getSeekQueueMethod(), request, timeout)
                .getPositionsList()) {
            offsets.put(new PartitionRef(position.getTopic(), position.getPartition()), position.getOffset());
        }
        return offsets;
    }

    SeekQueueResponse seek(String queue, Map<PartitionRef, Long> offsets, boolean validateOnly) {
        var request = SeekQueueRequest.newBuilder().setQueue(queue).setValidateOnly(validateOnly);
        offsets.forEach((partition, offset) -> request.addSeeks(QueueSeek.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setPosition(ToProto.start(StartAt.offset(offset)))));
        return calls.call(QueueServiceGrpc.getSeekQueueMethod(), request.build(), timeout);
    }

    /// Returns the number of jobs that the action changed.
    long control(String queue, Consumer<ControlQueueRequest.Builder> action) {
        var request = ControlQueueRequest.newBuilder().setQueue(queue).setRequestId(ToProto.newRequestId());
        action.accept(request);
        return calls.call(QueueServiceGrpc.getControlQueueMethod(), request.build(), timeout)
                .getJobs();
    }

    static QueuePosition position(PartitionRef partition, long offset) {
        return QueuePosition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .build();
    }
}
