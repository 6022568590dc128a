package io.weirlog.server.status;

import com.google.common.collect.Lists;
import io.grpc.Context;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FlushUploadsRequest;
import io.weirlog.internal.v1.FlushUploadsResponse;
import io.weirlog.internal.v1.FlushedLog;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.archive.ArchiveUploader;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.RepairMessages;
import io.weirlog.v1.UnflushedPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The client and server sides of `FlushUploads`, which makes leaders upload their last records now.
///
/// @param local absent without `archive.url`
public record UploadFlushes(NodeIdentity identity, TopicLookup topics, BrokerFanOut fanOut, Optional<Local> local) {
    static final Duration PAUSE_MAX = Duration.ofMillis(400);

    private static final long ANSWER_SECONDS_MAX = 4;

    public record Local(ArchiveUploader uploader, ArchiveRisk risk) {}

    /// Blocks until this broker's metadata show that the topics' present records are archived.
    ///
    /// @param patience how long a partition's uploads may fail
    /// @param call its cancellation ends the wait
    /// @return the partitions that are not complete
    public List<UnflushedPartition> flush(List<TopicImage> archived, Duration time, Duration patience, Context call) {
        var polling = Polling.slowingTo(PAUSE_MAX, time);
        var progress = new FlushProgress(ArchiveReporter.partitionsOf(archived.stream()), patience.toMillis());
        do {
            Lists.partition(progress.pending(), BrokerReports.LOGS_MAX).forEach(some -> poll(some, progress, polling));
        } while (!progress.pending().isEmpty() && polling.pause() && !call.isCancelled());
        var names = archived.stream().collect(Collectors.toMap(TopicImage::id, TopicImage::name));
        return progress.problems().entrySet().stream()
                .map(problem -> UnflushedPartition.newBuilder()
                        .setTopic(names.getOrDefault(problem.getKey().topicId(), ""))
                        .setPartition(problem.getKey().partition())
                        .setProblem(problem.getValue())
                        .build())
                .toList();
    }

    private void poll(List<TopicPartition> partitions, FlushProgress progress, Polling polling) {
        var image = topics.image();
        var leaders = new HashMap<LogRef, BrokerId>();
        var request = FlushUploadsRequest.newBuilder();
        for (var id : partitions) {
            var log = RepairMessages.log(id);
            request.addLogs(log);
            image.partition(id).flatMap(PartitionImage::leader).ifPresent(leader -> leaders.put(log, leader));
        }
        var reports = new HashMap<LogRef, FlushedLog>();
        // Use only the current leader's answer, because a deposed leader may report an outdated end offset.
        polling.await(ask(leaders::containsValue, request.build()), BrokerFanOut.Answers.none())
                .given()
                .forEach((broker, answer) -> answer.getLogsList().stream()
                        .filter(log -> broker.equals(leaders.get(log.getLog())))
                        .forEach(log -> reports.put(log.getLog(), log)));
        var now = topics.image();
        for (var id : partitions) {
            var report = Optional.ofNullable(reports.get(RepairMessages.log(id)));
            progress.polled(id, report, head(now, id).map(ArchiveHead::end), polling.elapsedMillis());
            if (now.partition(id).isEmpty()) {
                progress.giveUp(id);
            }
        }
    }

    /// Also searches the deleted topics, because another attempt may have deleted the topic during this flush.
    private static Optional<ArchiveHead> head(MetadataImage image, TopicPartition id) {
        return image.topic(id.topicId())
                .or(() -> image.state().archives().deleted().reversed().stream()
                        .map(DeletedArchive::topic)
                        .filter(topic -> topic.id().equals(id.topicId()))
                        .findFirst())
                .flatMap(topic -> topic.archiveHead(id.partition()));
    }

    /// Tells the brokers of a new checkpoint, so that their records at risk drop at once. Blocks.
    public void announceCheckpoint(long index) {
        ask(
                        _ -> true,
                        FlushUploadsRequest.newBuilder()
                                .setCheckpointIndex(index)
                                .build())
                .join();
    }

    private CompletableFuture<BrokerFanOut.Answers<FlushUploadsResponse>> ask(
            Predicate<BrokerId> whom, FlushUploadsRequest request) {
        return fanOut.ask(
                topics.image(),
                whom,
                () -> answer(request),
                (service, broker) -> service.flushUploads(
                        request.toBuilder().setCaller(identity.callerTo(broker)).build()));
    }

    FlushUploadsResponse answer(FlushUploadsRequest request) {
        var logs = BrokerApi.partitions(request.getLogsList());
        var response = FlushUploadsResponse.newBuilder();
        local.ifPresent(archive -> {
            archive.risk().checkpointed(request.getCheckpointIndex());
            archive.uploader()
                    .flush(logs)
                    .completeOnTimeout(List.of(), ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .join()
                    .forEach(one -> response.addLogsBuilder()
                            .setLog(RepairMessages.log(one.partition()))
                            .setEndOffset(one.end().value())
                            .setObstacle(one.obstacle().orElse("")));
        });
        return response.build();
    }
}
