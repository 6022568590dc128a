package io.weirlog.server.topic;

import io.grpc.Context;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.core.SwitchOffRules;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ArchiveWaitLimit;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.ReplicaDownloads;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays topic changes that would lose records which exist only on the disks or only in the archive.
///
/// @param hasStore whether this broker has an `archive.url`
/// @param executor runs blocking tasks
public record ArchiveWaits(
        TopicLookup topics,
        UploadFlushes flushes,
        ReplicaDownloads downloads,
        PendingSwitchOffs switchOffs,
        boolean hasStore,
        Executor executor) {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWaits.class);
    private static final long WAIT_MILLIS_MAX = 15_000;
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /// Lets a client retry a topic that is archived only by default, while a new cluster claims its folder in the
    /// store. The metadata machine would refuse it for good, with a config that the client has never heard of.
    /// Other refusals, such as that of an existing name, need no wait.
    public void beforeCreation(MetadataCommand.CreateTopic command) {
        var image = topics.image();
        var configs = command.topic().configs();
        if (hasStore
                && image.archivePrefix().isEmpty()
                && !configs.containsKey(TopicConfigs.REMOTE_STORAGE_ENABLE)
                && image.dryRun(command) instanceof MetadataReply.Rejected rejected
                && rejected.reason() == RejectReason.INVALID_CONFIG
                && TopicConfigs.effective(configs).isArchived()) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                    "new topics are backed up, but the cluster has not reached its store yet: see"
                            + " `weirlog archive status`, or create the topic with remote.storage.enable=false"));
        }
    }

    /// Uploads a topic's last records, and completes with the reason if that fails. A deletion goes on in any case:
    /// it may be the way to free the disks while the store is down.
    ///
    /// @param isRepeatable whether the request has an id. Its deadline is then only that of one attempt, which is 3
    ///     seconds in the Java client. So the work outlasts the call, and a later attempt gets the answer
    public CompletableFuture<String> beforeDeletion(String name, MetadataCommand command, boolean isRepeatable) {
        if (topics.image().archivePrefix().isEmpty()) {
            return CompletableFuture.completedFuture("");
        }
        var call = isRepeatable ? Context.ROOT : Context.current();
        return topics.newest().thenApplyAsync(_ -> upload(name, command, call), executor);
    }

    private String upload(String name, MetadataCommand command, Context call) {
        var archived = topics.image().topic(name).filter(ArchiveReporter::isArchived);
        if (archived.isEmpty()
                || !deletes(topics.image(), command, archived.get().id())) {
            return "";
        }
        var unflushed = flushes.flush(List.of(archived.get()), time(call), PATIENCE, call);
        topics.newest().join();
        refuseSuccessor(topics.image(), command, archived.get());
        if (unflushed.isEmpty()) {
            return "";
        }
        if (call.isCancelled() || Thread.currentThread().isInterrupted()) {
            // The wait was cut short, and a repeated request can still save the records.
            throw new ProblemException(ServerProblems.shuttingDown());
        }
        var first = unflushed.getFirst();
        var problem = "the archive may lack the last records of " + unflushed.size() + " of its partitions; partition "
                + first.getPartition() + ": " + first.getProblem();
        LOG.warn("topic {} is deleted although {}", name, problem);
        return problem;
    }

    /// Refuses to delete a new topic that took the name after another request deleted the old one during the upload.
    static void refuseSuccessor(MetadataImage image, MetadataCommand command, TopicImage flushed) {
        var successor = image.topic(flushed.name()).map(TopicImage::id).filter(id -> !id.equals(flushed.id()));
        if (successor.isPresent() && deletes(image, command, successor.get())) {
            throw new ProblemException(ServerProblems.unknownTopic(flushed.name()));
        }
    }

    /// Returns whether the command would delete this topic. A retry of a finished request deletes no other topic.
    private static boolean deletes(MetadataImage image, MetadataCommand command, TopicId topic) {
        return image.dryRun(command) instanceof MetadataReply.TopicDeleted deleted
                && deleted.id().equals(topic);
    }

    /// Completes once a change of configs loses no record that the disks should have. Otherwise it fails with a
    /// retriable problem, and the replicas go on downloading. A switch-off that the controllers defer never waits.
    public CompletableFuture<Void> beforeChange(String name, MetadataCommand.AlterTopicConfigs command) {
        if (topics.image().archivePrefix().isEmpty()
                || Stream.of(TopicConfigs.REMOTE_STORAGE_ENABLE, TopicConfigs.CLEANUP_POLICY)
                        .noneMatch(key -> command.set().containsKey(key)
                                || command.delete().contains(key))) {
            return CompletableFuture.completedFuture(null);
        }
        var call = Context.current();
        return topics.newest()
                .thenRunAsync(
                        () -> topics.image()
                                .topic(name)
                                .filter(topic -> endsArchiveAtOnce(topic, command))
                                .flatMap(topic -> downloads.await(topic.id(), time(call), call))
                                .ifPresent(ArchiveWaits::refuse),
                        executor);
    }

    private boolean endsArchiveAtOnce(TopicImage topic, MetadataCommand.AlterTopicConfigs command) {
        var image = topics.image();
        var configs = SwitchOffRules.requested(topic, command);
        return !(image.dryRun(command) instanceof MetadataReply.Rejected)
                && SwitchOffRules.needsDownloads(topic, configs)
                && !SwitchOffRules.canDefer(image.state(), configs);
    }

    /// Blocks briefly, so that the archive of a topic with complete replicas is off when the caller gets its answer.
    public void afterChange(String name, Context call) {
        topics.image()
                .topic(name)
                .ifPresent(topic -> switchOffs.await(topic, Collections.min(List.of(time(call), PATIENCE)), call));
    }

    private static void refuse(String obstacle) {
        throw new ProblemException(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                "the archive stays on for now: " + obstacle
                        + ". `weirlog archive status` shows the progress. Repeat the request later, or add"
                        + " local.retention.bytes=0 to it to give these records up"));
    }

    /// Returns how long to wait for the archive, leaving most of the call's deadline for the change itself.
    private static Duration time(Context call) {
        var deadline = call.getDeadline();
        long millisMax = ArchiveWaitLimit.cap(WAIT_MILLIS_MAX, call);
        return Duration.ofMillis(
                deadline == null
                        ? millisMax
                        : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS) / 3, 0, millisMax));
    }
}
