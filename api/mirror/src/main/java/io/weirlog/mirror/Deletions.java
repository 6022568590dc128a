package io.weirlog.mirror;

import com.google.common.collect.Lists;
import io.weirlog.mirror.core.Change;
import io.weirlog.mirror.core.Removals;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// Deletes and erases topics and records in the target. Its methods block, and may be repeated.
record Deletions(Site target) {
    private static final int PARTITIONS_PER_REQUEST = 1_000;
    private static final Set<ErrorReason> GONE =
            Set.of(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH);

    void apply(Removals removals) {
        Site.concurrently(removals.topics(), this::deleteTopic);
        Site.concurrently(
                removals.trashed(),
                id -> target.call(
                        TrashServiceGrpc.getEmptyTrashMethod(),
                        EmptyTrashRequest.newBuilder().setTopic(id).build()));
        deleteRecords(removals.records(), true);
    }

    /// Returns false if the topic was gone already.
    boolean deleteTopic(Change.Delete deletion) {
        deleteRecords(deletion.erasures(), true);
        return target.find(
                        AdminServiceGrpc.getDeleteTopicMethod(),
                        deletion.request().toBuilder()
                                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                                .build(),
                        GONE)
                .isPresent();
    }

    /// A partition that refuses, as under a hold, fails alone. The next checkpoint asks it again.
    void deleteRecords(List<DeleteRecordsPartition> deletions, boolean erases) {
        var refusals = new ArrayList<Problem>();
        for (var some : Lists.partition(deletions, PARTITIONS_PER_REQUEST)) {
            var request =
                    DeleteRecordsRequest.newBuilder().addAllPartitions(some).setErase(erases);
            target.call(AdminServiceGrpc.getDeleteRecordsMethod(), request.build()).getResultsList().stream()
                    .filter(DeletedRecords::hasProblem)
                    .map(DeletedRecords::getProblem)
                    .filter(problem -> !GONE.contains(problem.getReason()))
                    .forEach(refusals::add);
        }
        ProblemException.throwIfPresent(refusals.stream().findFirst());
    }
}
