package io.weirlog.server.status;

import io.weirlog.common.Offset;
import io.weirlog.internal.v1.VerifyArchiveRequest;
import io.weirlog.internal.v1.VerifyArchiveResponse;
import io.weirlog.log.OffsetRange;
import io.weirlog.server.Uuids;
import io.weirlog.server.archive.ArchiveHealth;
import io.weirlog.server.archive.ArchiveVerifier;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.RepairArchiveRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Translates this broker's part of `RepairArchive`.
///
/// @param verifier absent without `archive.url`
public record LocalArchiveRepairs(Optional<ArchiveVerifier> verifier) {
    public static final int LOSSES_MAX = 1000;

    private static final int OFFSETS_MAX = 1000;
    private static final long ANSWER_SECONDS_MAX = 4;

    public static void validate(RepairArchiveRequest request) {
        var range = request.getGiveUp();
        if (!request.hasPartition() && (request.hasGiveUp() || request.getOffsetsCount() > 0)) {
            throw ProblemException.invalid("offsets need a partition");
        }
        if (request.getOffsetsCount() > OFFSETS_MAX
                || request.getOffsetsList().stream().anyMatch(offset -> offset < 0 || offset == Long.MAX_VALUE)) {
            throw ProblemException.invalid("offsets count from 0, and a request names at most " + OFFSETS_MAX);
        }
        if (request.hasGiveUp() && (range.getStartOffset() < 0 || range.getEndOffset() <= range.getStartOffset())) {
            throw ProblemException.invalid("the range to give up is empty or negative: " + range.getStartOffset()
                    + " to " + range.getEndOffset());
        }
    }

    VerifyArchiveResponse answer(VerifyArchiveRequest message) {
        var request = parse(message);
        var response = VerifyArchiveResponse.newBuilder();
        if (verifier.isEmpty()) {
            return response.setDone(true)
                    .setMetadataIndex(Long.MAX_VALUE)
                    .setProblem("archive.url is not set")
                    .build();
        }
        var progress = verifier.get()
                .request(request)
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        var partitions = progress.partitions();
        partitions.stream()
                .flatMap(one ->
                        one
                                .failure()
                                .map(cause -> "partition " + one.partition().partition() + ": " + cause)
                                .stream())
                .findFirst()
                .ifPresent(response::setProblem);
        return response.setDone(partitions.stream().allMatch(ArchiveHealth::settled))
                .addAllLosses(partitions.stream()
                        .flatMap(ArchiveLosses::of)
                        .limit(LOSSES_MAX)
                        .toList())
                .setMetadataIndex(progress.metadataIndex())
                .setRepairIndex(progress.repairIndex())
                .build();
    }

    private static ArchiveVerifier.Request parse(VerifyArchiveRequest message) {
        var request = message.getRequest();
        validate(request);
        var id = Uuids.uuid(request.getRequestId());
        var topic = Uuids.topicId(message.getTopicId());
        if (id.isEmpty() || topic.isEmpty()) {
            throw ProblemException.invalid("ids have 16 bytes");
        }
        return new ArchiveVerifier.Request(
                id.get(),
                one -> one.topicId().equals(topic.get())
                        && (!request.hasPartition() || one.partition() == request.getPartition()),
                request.getOffsetsList().stream().map(Offset::new).toList(),
                Optional.of(request.getGiveUp())
                        .filter(_ -> request.hasGiveUp())
                        .map(range -> OffsetRange.of(range.getStartOffset(), range.getEndOffset())));
    }
}
