package io.weirlog.kafka.admin;

import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterReplicaDirectoriesRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterReplicaLogDirsResponse;

/// Moves replicas between the data directories of this broker (KIP-113).
public final class AlterReplicaLogDirsHandler
        extends BrokerHandler<AlterReplicaLogDirsRequestData, AlterReplicaLogDirsResponseData> {
    public AlterReplicaLogDirsHandler(ServedBroker broker) {
        super(broker, ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, (data, _) -> new AlterReplicaLogDirsResponse(data));
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterReplicaLogDirsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        // The last directory counts for a partition that is named twice.
        var paths = new LinkedHashMap<String, Map<Integer, String>>();
        for (var directory : request.dirs()) {
            for (var topic : directory.topics()) {
                for (int partition : topic.partitions()) {
                    paths.computeIfAbsent(topic.name(), _ -> new TreeMap<>()).put(partition, directory.path());
                }
            }
        }
        var answer = new AlterReplicaLogDirsResponseData();
        paths.forEach((topic, wanted) -> {
            var result = new AlterReplicaLogDirTopicResult().setTopicName(topic);
            wanted.forEach((partition, path) -> result.partitions()
                    .add(new AlterReplicaLogDirPartitionResult()
                            .setPartitionIndex(partition)
                            .setErrorCode(move(calls, topic, partition, path).code())));
            answer.results().add(result);
        });
        return Reply.now(answer);
    }

    private Errors move(AdminCalls calls, String name, int partition, String path) {
        var replicas = broker.entries().partitions();
        var image = topics.image();
        var directory = replicas.disks().find(path).orElse(null);
        var topic = image.topic(name).filter(found -> found.partition(partition).isPresent());
        if (directory == null) {
            return Errors.LOG_DIR_NOT_FOUND;
        } else if (directory.id().isEmpty()) {
            return Errors.KAFKA_STORAGE_ERROR;
        } else if (new CordonedLogDirs(broker, topics).contains(directory.path())) {
            return Errors.INVALID_REPLICA_ASSIGNMENT;
        } else if (topic.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        var id = new TopicPartition(topic.get().id(), partition);
        if (replicas.view(id).isEmpty()) {
            // As in Kafka, a reassignment that follows creates the replica there.
            var _ = replicas.moves().request(id, directory.path());
            return Errors.REPLICA_NOT_AVAILABLE;
        }
        var request = AlterReplicaDirectoriesRequest.newBuilder()
                .setBrokerId(topics.self().value())
                .setDirectory(directory.id().get().toString());
        request.addPartitionsBuilder().setTopic(name).setPartition(partition);
        var result = calls.askCluster(service -> service.alterReplicaDirectories(request.build()))
                .getResults(0);
        return result.hasProblem() ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE;
    }
}
