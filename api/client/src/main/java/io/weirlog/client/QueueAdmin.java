package io.weirlog.client;

import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Makes the administrative calls of [Queues].
final class QueueAdmin {
    private static final String DEAD_SUFFIX = ".dead";

    private final UnaryCalls calls;
    private final Duration timeout;

    QueueAdmin(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Returns the broker's warnings.
    List<String> create(String queue, Map<String, Integer> topics, QueueSettings settings) {
        // A broker of version 0.6.0 has no default, and would create a queue that drops its dead jobs.
        var dead = settings.proto().hasDeadTopic() ? settings.proto().getDeadTopic() : queue + DEAD_SUFFIX;
        var request = CreateQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllTopics(QueueProtos.topics(topics))
                .setSettings(settings.proto().toBuilder().setDeadTopic(dead))
                .setRequestId(ToProto.newRequestId())
                .build();
        return calls.call(QueueServiceGrpc.getCreateQueueMethod(), request, timeout)
                .getWarningsList();
    }

    /// Returns the broker's warnings.
    List<String> alter(String queue, Map<String, Integer> topics, Set<String> removedTopics, QueueSettings settings) {
        var request = AlterQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllSetTopics(QueueProtos.topics(topics))
                .addAllRemoveTopics(removedTopics)
                .setSettings(settings.proto())
                .build();
        return calls.call(QueueServiceGrpc.getAlterQueueMethod(), request, timeout)
                .getWarningsList();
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
