package io.weirlog.server.restore;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.BackupTopics;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.FolderOwnership;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeArchiveRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Moves a cluster out of a folder that a successor or another history has taken. It deletes nothing: the old folder
/// becomes another cluster's backup, whose objects this one reads. The move is the last step, so a repetition finishes
/// an interrupted run.
final class Resumption {
    private static final int LISTED_MAX = 1_000;

    private final BackupContext context;
    private final FolderOwnership ownership;
    private final ClusterCalls calls;

    Resumption(BackupContext context, ClusterCalls calls) {
        this.context = context;
        this.ownership = context.ownership();
        this.calls = calls;
    }

    ResumeArchiveResponse run(ResumeArchiveRequest request) throws IOException {
        var image = context.newestImage();
        var old = new BackupFolder(ownership.unguardedStore(), context.own().name());
        ownership.refresh();
        boolean isTaken = ownership.conflict().isPresent() || isTakenForAnyBroker();
        var newest = old.newest(old.checkpoints(), _ -> {});
        var other = isTaken && newest.isPresent() ? newest.get().image() : MetadataImage.EMPTY;
        var search = new NewerHeads(old, calls, image, other, context.clock().millis());
        // Search even without a conflict: a history lost before its next note or checkpoint leaves only uploads.
        var heads = search.find(isTaken ? Long.MAX_VALUE : image.history().skipped());
        var next = NextFolder.of(old, image);
        if (isTaken && request.getTakeNewerHeads() && !request.getValidateOnly()) {
            heads = next.withRebuilt(search, heads);
        }
        var taken = request.getTakeNewerHeads() ? search.continuingLogs(heads) : List.<NewerHeads.Found>of();
        if (request.getTakeNewerHeads() && !request.getValidateOnly()) {
            taken = new ForkedHeads(search, next.name()).addTo(taken, heads);
        }
        var response = ResumeArchiveResponse.newBuilder()
                .setFormerFolder(old.name())
                .setNeeded(isTaken || !taken.isEmpty() || image.pausesWrites());
        if (response.getNeeded() && !request.getValidateOnly()) {
            long seenIndex =
                    heads.stream().mapToLong(NewerHeads.Found::keyVersion).reduce(other.index(), Math::max);
            var folder = next.name();
            var schemas = calls.retry(() -> SchemaRestore.ofHistory(context, old, other, request.getTakeNewerHeads()));
            schemas.run(calls);
            next.prepare(Math.max(seenIndex, image.index()) + 1);
            if (!taken.isEmpty()) {
                openRecovery(seenIndex);
                ClusterCalls.concurrently(taken, this::awaitPause);
                taken = search.continuingLogs(taken);
                taken.stream()
                        .map(NewerHeads.Found::change)
                        .gather(Gatherers.windowFixed(MetadataLimits.HEADS_PER_COMMAND_MAX))
                        .forEach(changes -> propose(new ArchiveRequest.TakeHeads(changes)));
            }
            propose(new ArchiveRequest.Move(old.name(), folder));
            schemas.save(calls);
            response.setFolder(folder).addAllNotes(schemas.notes());
        }
        var chosen = Set.copyOf(taken);
        var listed = Stream.concat(heads.stream().filter(head -> !chosen.contains(head)), taken.stream())
                .toList();
        listed.stream().limit(LISTED_MAX).forEach(head -> response.addHeads(head.describe(chosen.contains(head))));
        other.topics().stream()
                .filter(topic -> BackupTopics.sizeBytes(topic) > 0 && !isCovered(topic, image))
                .map(TopicImage::name)
                .limit(LISTED_MAX)
                .forEach(response::addOtherTopics);
        return response.setHeadCount(listed.size()).setTakenCount(taken.size()).build();
    }

    /// Asks all brokers, since only those that start while a lost history's checkpoint is the newest see the conflict.
    private boolean isTakenForAnyBroker() {
        return calls
                .call(ClusterServiceGrpc.getDescribeArchiveMethod(), DescribeArchiveRequest.getDefaultInstance())
                .getBrokersList()
                .stream()
                .anyMatch(BrokerArchiveStatus::getFolderTaken);
    }

    /// Whether this cluster has the topic's archived records, or has searched for all its newer heads.
    private static boolean isCovered(TopicImage theirs, MetadataImage image) {
        return image.topic(theirs.id())
                .filter(own -> own.archive().heads().equals(theirs.archive().heads())
                        || (NewerHeads.isSearched(own)
                                && own.partitions().size()
                                        >= theirs.partitions().size()))
                .isPresent();
    }

    /// Waits until the leader refuses appends and has committed all earlier ones. Only committed records are compared.
    private boolean awaitPause(NewerHeads.Found found) {
        return calls.retry(() -> {
            ownership.catchUp();
            int epoch = context.image()
                    .partition(found.id())
                    .orElseThrow(() ->
                            RestoreProblems.refused("topic " + found.topic() + " was deleted: repeat the command"))
                    .leaderEpoch()
                    .value();
            var query = ListOffsetsPartition.newBuilder()
                    .setTopic(found.topic())
                    .setPartition(found.id().partition());
            var request = ListOffsetsRequest.newBuilder()
                    .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED)
                    .addPartitions(query.setEndOfLeaderEpoch(epoch).build());
            var logEnd = calls.offset(request);
            var committed = calls.offset(request.setPartitions(0, query.setPosition(Positions.LATEST)));
            if (logEnd.getLeaderEpoch() != epoch
                    || committed.getOffset()
                            < Math.min(logEnd.getOffset(), found.head().end().value())) {
                throw new ProblemException(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                        "topic " + found.topic() + " has records that are not yet committed"));
            }
            return true;
        });
    }

    /// Opens a recovery, because the current metadata would reuse the producer ids and epochs of the newer records, and
    /// may not know their retention settings.
    private void openRecovery(long seenIndex) {
        calls.propose(new MetadataCommand.AlterHistory(
                Uuids.newRequestId(),
                HistoryRequest.Open.forNewerHeads(seenIndex, context.clock().millis())));
    }

    private void propose(ArchiveRequest request) {
        calls.propose(new MetadataCommand.AlterArchive(Uuids.newRequestId(), request));
    }
}
