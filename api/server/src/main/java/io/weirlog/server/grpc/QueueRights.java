package io.weirlog.server.grpc;

import static io.weirlog.metadata.access.Operation.ALTER_CONFIGS;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;
import static io.weirlog.server.grpc.RpcTable.all;
import static io.weirlog.server.grpc.RpcTable.identity;
import static io.weirlog.server.grpc.RpcTable.topics;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.List;
import java.util.stream.Stream;

/// The permissions of `QueueService`. A queue is a group to the access rules, as a share group is in Kafka. The service
/// checks the rights to topics that a request does not name.
final class QueueRights {
    private static final String WORK = "READ group; READ the topic of each job";
    private static final String CONFIGURE = "ALTER_CONFIGS group, READ topic for each; with a dead topic, WRITE topic";

    static final List<Rpc> ROWS = List.of(
            Rpc.writing(
                            QueueServiceGrpc.getPutMethod(),
                            "WRITE topic",
                            request -> List.of(RequiredPermission.topic(WRITE, request.getTopic())))
                    .withoutHttp()
                    .counting(QuotaKey.BYTES_WRITTEN_PER_SECOND),
            // Take counts as a read, so its response is withheld if a right was withdrawn while it waited.
            Rpc.reading(QueueServiceGrpc.getTakeMethod(), WORK, request -> queue(READ, request.getQueue()))
                    .withoutHttp()
                    .counting(QuotaKey.BYTES_READ_PER_SECOND),
            Rpc.writing(QueueServiceGrpc.getSettleMethod(), WORK, request -> queue(READ, request.getQueue())),
            Rpc.reading(
                    QueueServiceGrpc.getWorkMethod(),
                    "READ group; READ one of the queue's topics",
                    request -> request.hasInitial()
                            ? queue(READ, request.getInitial().getQueue())
                            : identity()),
            Rpc.changing(
                    QueueServiceGrpc.getCreateQueueMethod(),
                    CONFIGURE + ", and READ for its offsets",
                    request -> configure(
                            request.getQueue(),
                            Stream.concat(
                                    ConfigQueues.readsOwnTopic(request)
                                            ? Stream.of(request.getQueue())
                                            : request.getTopicsList().stream().map(QueueTopic::getTopic),
                                    Stream.of(request.getSettings().getDeadTopic())
                                            .filter(_ -> request.getLetterOffsetsCount() > 0)),
                            request.getSettings())),
            Rpc.changing(
                    QueueServiceGrpc.getAlterQueueMethod(),
                    CONFIGURE + "; the same for the topics that the queue has",
                    request -> configure(
                            request.getQueue(),
                            request.getSetTopicsList().stream().map(QueueTopic::getTopic),
                            request.getSettings())),
            Rpc.monitoring(
                    QueueServiceGrpc.getDescribeQueueMethod(),
                    "DESCRIBE group; DESCRIBE topic for each partition",
                    request -> queue(DESCRIBE, request.getQueue())),
            Rpc.monitoring(QueueServiceGrpc.getListQueuesMethod(), "a login; DESCRIBE group for each", _ -> identity()),
            Rpc.changing(
                    QueueServiceGrpc.getSeekQueueMethod(),
                    "READ group, READ topic for each",
                    request -> all(
                            queue(READ, request.getQueue()),
                            topics(
                                    READ,
                                    request.getSeeksList().stream()
                                            .map(QueueSeek::getTopic)
                                            .filter(name -> !name.isEmpty())))),
            Rpc.changing(
                    QueueServiceGrpc.getKickQueueMethod(),
                    "READ group; READ the dead topic",
                    request -> queue(READ, request.getQueue())),
            Rpc.changing(
                    QueueServiceGrpc.getControlQueueMethod(),
                    "READ group; READ each affected topic; to redrive, READ the dead topic and WRITE the queue's topics",
                    request -> all(
                            queue(READ, request.getQueue()),
                            topics(
                                    READ,
                                    Stream.of(request.getDropJob(), request.getRetryJob(), request.getKickJob())
                                            .map(QueuePosition::getTopic)
                                            .filter(name -> !name.isEmpty())))),
            Rpc.changing(
                    QueueServiceGrpc.getDeleteQueueMethod(),
                    "DELETE group",
                    request -> queue(DELETE, request.getQueue())));

    private QueueRights() {}

    private static List<RequiredPermission> queue(Operation operation, String name) {
        return List.of(RequiredPermission.group(operation, name));
    }

    private static List<RequiredPermission> configure(String name, Stream<String> sources, QueueSettings settings) {
        return all(
                queue(ALTER_CONFIGS, name),
                topics(READ, sources),
                topics(WRITE, Stream.of(settings.getDeadTopic()).filter(topic -> !topic.isEmpty())));
    }
}
