package io.weirlog.client;

import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The transaction of a running block. Only [#onAcknowledged] and [#onFailed] are called from another thread.
final class OpenTransaction implements Transaction, SendCallback {
    /// The broker's limit for one request.
    private static final int OFFSETS_MAX = 10_000;

    private final TransactionSession session;
    private final StreamProducer records;
    private final Thread thread = Thread.currentThread();
    private final long begunNanos = System.nanoTime();
    private final List<CommitOffsetsRequest> offsets = new ArrayList<>();
    private boolean used;
    private boolean over;
    private boolean settled;
    /// The failure already thrown to the application, which later calls throw again.
    private @Nullable WeirlogException told;
    /// The error of the first failed record.
    private volatile @Nullable WeirlogException failure;
    private volatile boolean uncertain;

    OpenTransaction(TransactionSession session, StreamProducer records) {
        this.session = session;
        this.records = records;
    }

    @Override
    public void send(ProducerRecord record) {
        checkUsable();
        used = true;
        records.send(record, this);
    }

    @Override
    public void commit(String groupId, Map<PartitionRef, GroupPosition> positions) {
        var commits = new ArrayList<OffsetCommit>();
        positions.forEach((partition, position) -> commits.add(OffsetCommit.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setNextOffset(position.nextOffset())
                .setNote(position.note())
                .build()));
        commit(CommitOffsetsRequest.newBuilder().setGroupId(groupId).build(), commits);
    }

    /// @param committer a request without offsets that identifies the group and the member
    void commit(CommitOffsetsRequest committer, List<OffsetCommit> commits) {
        checkUsable();
        for (var from = 0; from < commits.size(); from += OFFSETS_MAX) {
            var to = Math.min(commits.size(), from + OFFSETS_MAX);
            offsets.add(committer.toBuilder()
                    .addAllOffsets(commits.subList(from, to))
                    .build());
        }
    }

    private void checkUsable() {
        if (!Thread.currentThread().equals(thread)) {
            throw new IllegalStateException("only the thread that runs a transaction's block may use it");
        }
        throwTold();
        if (over) {
            throw new IllegalStateException("the transaction has ended with its block");
        }
        throwFailure();
    }

    void throwTold() {
        if (told != null) {
            throw told;
        }
    }

    /// Aborts if a record was not written.
    void throwFailure() {
        var known = failure;
        if (known != null) {
            throw session.failed(this, known);
        }
    }

    @Override
    public void onAcknowledged(Acknowledgement acknowledgement) {
        // An acknowledgement means nothing until the transaction commits.
    }

    @Override
    public void onFailed(WeirlogException why) {
        if (why.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN))) {
            uncertain = true;
        }
        if (failure == null) {
            failure = why;
        }
    }

    long begunNanos() {
        return begunNanos;
    }

    List<CommitOffsetsRequest> offsets() {
        return offsets;
    }

    /// Whether there is anything to commit or abort.
    boolean isUsed() {
        return used || !offsets.isEmpty();
    }

    /// Whether a record failed with an unknown outcome, and so may still reach a log.
    boolean isUncertain() {
        return uncertain;
    }

    /// Rejects further use by the block.
    void end() {
        over = true;
    }

    /// Marks the transaction as finished, so that it is not aborted afterwards.
    void settle() {
        over = true;
        settled = true;
    }

    boolean isSettled() {
        return settled;
    }

    WeirlogException tell(WeirlogException why) {
        told = why;
        return why;
    }
}
