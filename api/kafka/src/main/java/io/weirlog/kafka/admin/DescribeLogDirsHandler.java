package io.weirlog.kafka.admin;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.metadata.access.Operation;
import io.weirlog.replication.MoveStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.listener.ServedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/// Describes the data directories of this broker and the partitions in them.
public final class DescribeLogDirsHandler
        extends BrokerHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {
    private static final int CORDONS_SINCE = 5;

    public DescribeLogDirsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_LOG_DIRS, 1, 5, (data, _) -> new DescribeLogDirsResponse(data));
        requires(Operation.DESCRIBE);
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeLogDirsRequestData request, RequestContext context) {
        Map<Path, Map<String, DescribeLogDirsTopic>> kept = new HashMap<>();
        var wanted = wanted(request);
        wanted.forEach(id -> {
            if (partitions.view(id) instanceof PartitionView.Open open) {
                add(id, open.log(), open.highWatermark(), kept);
            }
        });
        broker.entries().partitions().moves().statuses().stream()
                .filter(move -> wanted.contains(move.replica().id()))
                .forEach(move -> move.target().ifPresent(target -> addCopy(move, target, kept)));
        var cordoned = new CordonedLogDirs(broker, topics);
        var answer = new DescribeLogDirsResponseData();
        broker.entries().partitions().disks().dataDirectories().forEach((directory, problem) -> {
            var found = kept.getOrDefault(directory, Map.of());
            answer.results()
                    .add(describe(directory, problem)
                            .setIsCordoned(context.version() >= CORDONS_SINCE && cordoned.contains(directory))
                            .setTopics(List.copyOf(found.values())));
        });
        return Reply.now(answer);
    }

    private Collection<TopicPartition> wanted(DescribeLogDirsRequestData request) {
        if (request.topics() == null) {
            return broker.entries().partitions().hosted().ids();
        }
        var found = new LinkedHashSet<TopicPartition>();
        for (var wanted : request.topics()) {
            topics.image()
                    .topic(wanted.topic())
                    .ifPresent(topic -> wanted.partitions().stream()
                            .filter(partition -> topic.partition(partition).isPresent())
                            .forEach(partition -> found.add(new TopicPartition(topic.id(), partition))));
        }
        return found;
    }

    private void add(
            TopicPartition id,
            PartitionLog log,
            Offset highWatermark,
            Map<Path, Map<String, DescribeLogDirsTopic>> kept) {
        var replica = new DescribeLogDirsPartition()
                .setPartitionSize(log.sizeBytes())
                .setOffsetLag(
                        Math.max(0, highWatermark.value() - log.logEndOffset().value()));
        list(id, SmallFiles.directoryOf(log.directory()), replica, kept);
    }

    /// Lists a move's target as a future replica. The lag is estimated from its size, because a move copies bytes.
    private void addCopy(MoveStatus move, Path target, Map<Path, Map<String, DescribeLogDirsTopic>> kept) {
        var id = move.replica().id();
        long lag = partitions.view(id) instanceof PartitionView.Open open ? lag(open.log(), move.copiedBytes()) : 0;
        list(
                id,
                target,
                new DescribeLogDirsPartition()
                        .setIsFutureKey(true)
                        .setPartitionSize(move.copiedBytes())
                        .setOffsetLag(lag),
                kept);
    }

    private static long lag(PartitionLog log, long copiedBytes) {
        double missing = Math.max(0, 1 - (double) copiedBytes / Math.max(1, log.sizeBytes()));
        return Math.round(
                missing * (log.logEndOffset().value() - log.logStartOffset().value()));
    }

    private void list(
            TopicPartition id,
            Path directory,
            DescribeLogDirsPartition replica,
            Map<Path, Map<String, DescribeLogDirsTopic>> kept) {
        topics.image().topic(id.topicId()).ifPresent(topic -> {
            var listed = kept.computeIfAbsent(directory, _ -> new TreeMap<>())
                    .computeIfAbsent(topic.name(), name -> new DescribeLogDirsTopic().setName(name))
                    .partitions();
            // A move counts as running until its original is deleted.
            if (!replica.isFutureKey() || listed.stream().noneMatch(one -> one.partitionIndex() == id.partition())) {
                listed.add(replica.setPartitionIndex(id.partition()));
            }
        });
    }

    private DescribeLogDirsResult describe(Path directory, Optional<String> problem) {
        var result = new DescribeLogDirsResult()
                .setLogDir(directory.toAbsolutePath().normalize().toString());
        if (problem.isPresent()) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
        try {
            var disk = Files.getFileStore(directory);
            long trashBytes = broker.entries().partitions().disks().trash().bytesOnDiskOf(directory);
            return result.setTotalBytes(disk.getTotalSpace()).setUsableBytes(disk.getUsableSpace() + trashBytes);
        } catch (IOException e) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
    }
}
