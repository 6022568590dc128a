package io.weirlog.client;

import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group consumer over a `Consume` stream: everything but the answers to commits happens on the thread that
/// polls.
///
/// A poll reports assignment changes only while it has no records to return. All records read until then count as
/// processed, so they can be committed before partitions are released.
final class StreamGroupConsumer extends ReadingConsumer implements GroupConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(StreamGroupConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final GroupOptions options;
    private final GroupSession session;
    private final GroupAssignments assignments;
    private final GroupResets resets;
    private final LastPoll lastPoll;
    private final GroupCommitter committer;
    private final java.util.function.Consumer<Consumer> onClosed;
    private final CompletionThread answers = new CompletionThread("weirlog-commits");

    private boolean polling;
    /// The thread that polled last. Only it can know whether that poll's records are processed.
    private @Nullable Thread poller;

    StreamGroupConsumer(
            GroupOptions options, GroupSession session, Admin admin, java.util.function.Consumer<Consumer> onClosed) {
        super(options.maxPollRecords(), session, admin, options.groupId());
        this.options = options;
        this.session = session;
        this.assignments = session.assignments();
        this.resets = new GroupResets(options, session, reader);
        this.lastPoll = new LastPoll(options, assignments, reader);
        this.committer = new GroupCommitter(
                options, session, lastPoll, session.connections.config().requestTimeout());
        this.onClosed = onClosed;
    }

    @Override
    public PolledRecords poll(Duration wait) {
        return use.alone(() -> {
            if (polling) {
                throw new IllegalStateException("a callback or record handler of a poll must not poll");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw GroupCommitter.interrupted(); // The interrupt may have cut the last poll's handling short.
            }
            polling = true;
            poller = Thread.currentThread();
            try {
                lastPoll.repeat();
                committer.confirm();
                var records = counted(wait);
                if (options.repeatUnfinished()) {
                    lastPoll.returned(records);
                }
                return records;
            } finally {
                polling = false;
            }
        });
    }

    /// Polls, and passes the records and new positions to `dealing`, even if only positions have changed. No other
    /// thread may use the consumer meanwhile. If `dealing` throws, the records are delivered again.
    ///
    /// Disables automatic commits, because a delayed commit could move the group's offsets backwards.
    ///
    /// @return the number of records processed
    <E extends Exception> int deal(Duration wait, Dealing<E> dealing) throws E {
        use.take();
        try {
            committer.abandon();
            var records = poll(wait);
            // Drop the records of lost partitions, which their new owner will process.
            records.removeIf(record -> assignments.hasLost(record.partitionRef()));
            var reached = assignments.reached(records.firstOffsets(0).keySet());
            if (!reached.isEmpty()) {
                deal(records, reached, dealing);
            }
            return records.size();
        } finally {
            use.release();
        }
    }

    private <E extends Exception> void deal(
            PolledRecords records, List<GroupAssignments.Reached> reached, Dealing<E> dealing) throws E {
        var starts = records.firstOffsets(0);
        var isDone = false;
        polling = true;
        try {
            committer.settle();
            dealing.deal(records, new Progress(session.committer(), reached));
            assignments.committed(reached);
            lastPoll.forget();
            isDone = true;
        } catch (WeirlogException e) {
            if (knowsLess(e)) {
                session.joinAnew();
            }
            throw e;
        } finally {
            polling = false;
            endSpan();
            if (!isDone) {
                giveBack(starts);
            }
        }
    }

    /// Aborts a transaction whose records were read in a site that the client has left.
    void requireSite() {
        if (session.home.hasMoved()) {
            var problem = GroupCommits.notOwned("the client has moved to another site");
            throw new TransactionAbortedException(problem.getMessage(), problem, WeirlogException.of(problem));
        }
    }

    /// See [LastPoll#requireFinished].
    void requireFinished() {
        lastPoll.requireFinished();
    }

    /// Returns whether the consumer must rejoin to learn its positions: it lost its membership, or the commit is in
    /// doubt.
    private static boolean knowsLess(WeirlogException failure) {
        return failure instanceof TransactionInDoubtException
                || failure.reason() == ErrorReason.ERROR_REASON_UNKNOWN_MEMBER
                || failure.reason() == ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH;
    }

    /// Processes polled records, and commits their offsets together with its own output.
    interface Dealing<E extends Exception> {
        void deal(List<ConsumerRecord> records, Progress progress) throws E;
    }

    /// @param committer a request that identifies the committing member
    record Progress(CommitOffsetsRequest committer, List<GroupAssignments.Reached> reached) {
        List<OffsetCommit> offsets() {
            return reached.stream().map(Progress::offset).toList();
        }

        private static OffsetCommit offset(GroupAssignments.Reached reached) {
            var offset = OffsetCommit.newBuilder()
                    .setTopic(reached.reading().partition().topic())
                    .setTopicId(reached.reading().topicId())
                    .setPartition(reached.reading().partition().partition())
                    .setNextOffset(reached.nextOffset());
            reached.epoch().addTo(offset);
            return offset.build();
        }
    }

    @Override
    public void seek(PartitionRef partition, StartAt position) {
        super.seek(partition, position);
        lastPoll.sought(partition);
    }

    /// See [LastPoll#rewind].
    void giveBack(Map<PartitionRef, Long> offsets) {
        use.alone(() -> {
            lastPoll.rewind(offsets);
            return offsets;
        });
    }

    @Override
    void beforeReading() {
        committer.commitIfDue();
        committer.commitBegun();
    }

    @Override
    boolean hasChange() {
        return assignments.hasChange();
    }

    @Override
    void applyChanges() {
        committer.confirm();
        tellChanges();
    }

    @Override
    void beforeThrowing() {
        tellChanges();
    }

    @Override
    void onProblem(PartitionReading reading, Problem problem) {
        resets.onProblem(reading, problem);
    }

    private void tellChanges() {
        for (var change = assignments.nextChange(); change.isPresent(); change = assignments.nextChange()) {
            var what = change.get();
            if (what instanceof GroupAssignments.Gained) {
                options.listener().onAssigned(this, what.partitions());
            } else if (what instanceof GroupAssignments.Lost) {
                reader.drop();
                options.listener().onLost(this, what.partitions());
            } else if (what instanceof GroupAssignments.ToLetGo going) {
                letGo(going);
            }
        }
    }

    private void letGo(GroupAssignments.ToLetGo going) {
        going.partitions().forEach(partition -> assignments.reading(partition).ifPresent(reader::drop));
        try {
            if (!going.partitions().isEmpty()) {
                options.listener().onRevoked(this, going.partitions());
            }
            committer.beforeLettingGo(going.partitions(), going.untilNanos());
        } finally {
            session.letGo(going.assignments());
        }
    }

    @Override
    public void commit() {
        committer.await(reached());
    }

    @Override
    public void commit(Map<PartitionRef, GroupPosition> offsets) {
        committer.await(positions(offsets));
    }

    @Override
    public CompletableFuture<Void> commitAsync() {
        return answers.passedOn(reached());
    }

    @Override
    public CompletableFuture<Void> commitAsync(Map<PartitionRef, GroupPosition> offsets) {
        return answers.passedOn(positions(offsets));
    }

    private CompletableFuture<Void> reached() {
        // A listener learns of losses by onLost, and its commit must not fail the poll for an earlier one.
        return use.alone(() -> unlessFenced(polling ? committer::reached : committer::requested));
    }

    private CompletableFuture<Void> positions(Map<PartitionRef, GroupPosition> offsets) {
        return use.alone(() -> unlessFenced(() -> committer.positions(offsets)));
    }

    /// Fails the commit of a fenced member. It has no partitions left, so its empty commit would otherwise succeed.
    private CompletableFuture<Void> unlessFenced(Supplier<CompletableFuture<Void>> commit) {
        return failure instanceof MemberFencedException fenced ? CompletableFuture.failedFuture(fenced) : commit.get();
    }

    @Override
    public Optional<String> memberId() {
        return use.alone(session::memberId);
    }

    /// Disables automatic commits.
    void abandon() {
        committer.abandon();
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    void close(Duration timeout) {
        end();
        session.stopWaiting();
        var interrupted = Thread.currentThread().isInterrupted();
        Closing.within(Collections.min(List.of(timeout, CLOSE_TIMEOUT)), wait -> {
            var deadline = Deadline.after(wait);
            use.afterwards(() -> leave(deadline, interrupted), wait);
        });
        session.interrupt();
        onClosed.accept(this);
    }

    /// @param interrupted whether an interrupt may have cut the handling of the last poll's records short
    private void leave(Deadline deadline, boolean interrupted) {
        reader.drop();
        polling = true;
        if (Thread.currentThread().equals(poller) && !interrupted) {
            lastPoll.settle();
            committer.confirm();
        } else {
            committer.orphan();
        }
        try {
            session.leaveWithin(deadline.remaining());
            tellChanges();
        } catch (Throwable e) {
            LOG.warn("leaving group {} anyway: {}", options.groupId(), e.toString());
        }
    }
}
