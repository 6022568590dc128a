package io.weirlog.server.grpc.admin;

import io.grpc.Context;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteRecordsResponse;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Serves the option `erase` of deletions. The erasure is a second step, and a repeated request repeats both.
record Erasures(TopicLookup topics, MetadataRequests requests, DeleteRecordsCalls deletions) {

    /// Completes with the metadata index of the erasure.
    CompletableFuture<Long> ofTopic(TopicId deleted, long deletionIndex) {
        return erase(List.of(new TrashRequest.Erasure(deleted, Map.of())), deletionIndex);
    }

    CompletableFuture<DeleteRecordsResponse> deleteRecords(DeleteRecordsRequest request) {
        if (!request.getErase()) {
            return deletions.deleteRecords(request);
        }
        var call = Context.current().fixedContextExecutor(Runnable::run);
        return topics.newest()
                .thenComposeAsync(
                        _ -> {
                            var pinned = pinned(request);
                            return deletions.deleteRecords(pinned).thenCompose(deleted -> erase(pinned, deleted));
                        },
                        call);
    }

    /// Adds the topics' ids, so that the offsets cannot be erased in a topic that was created again. A topic that is
    /// unknown now gets an id that no topic has.
    private DeleteRecordsRequest pinned(DeleteRecordsRequest request) {
        var image = topics.image();
        var pinned = request.toBuilder();
        for (var partition : pinned.getPartitionsBuilderList()) {
            if (partition.getTopicId().isEmpty()) {
                partition.setTopicId(image.topic(partition.getTopic())
                        .map(topic -> Uuids.bytes(topic.id()))
                        .orElseGet(() -> Uuids.bytes(UUID.randomUUID())));
            }
        }
        return pinned.build();
    }

    private CompletableFuture<DeleteRecordsResponse> erase(DeleteRecordsRequest pinned, DeleteRecordsResponse deleted) {
        var starts = new TreeMap<TopicId, Map<Integer, Long>>();
        for (int i = 0; i < deleted.getResultsCount(); i++) {
            var result = deleted.getResults(i);
            if (!result.hasProblem()) {
                var asked = pinned.getPartitions(i);
                var id = Uuids.topicId(asked.getTopicId()).orElseThrow();
                // An earlier deletion may have moved the start further, and its later records must stay in the trash.
                long end = Math.min(result.getLogStartOffset(), asked.hasOffset() ? asked.getOffset() : Long.MAX_VALUE);
                starts.computeIfAbsent(id, _ -> new TreeMap<>()).merge(result.getPartition(), end, Math::max);
            }
        }
        var erasures = starts.entrySet().stream()
                .map(topic -> new TrashRequest.Erasure(topic.getKey(), topic.getValue()))
                .toList();
        return erasures.isEmpty()
                ? CompletableFuture.completedFuture(deleted)
                : erase(erasures, 0)
                        .thenApply(index ->
                                deleted.toBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<Long> erase(List<TrashRequest.Erasure> erasures, long upToIndex) {
        return requests.propose(
                        new MetadataCommand.AlterTrash(
                                Uuids.newRequestId(), new TrashRequest.Erase(erasures, upToIndex)),
                        index -> index)
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof ProblemException e
                        ? ProblemException.failed(notErased(e.problem()))
                        : CompletableFuture.failedFuture(failure));
    }

    private static Problem notErased(Problem cause) {
        return cause.toBuilder()
                .setMessage(
                        "the deletion is done, but the trash may still have the records (see `weirlog trash empty`): "
                                + cause.getMessage())
                .build();
    }
}
