package io.weirlog.server.partition;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.SafeText;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CorruptLogException;
import io.weirlog.log.DamagedLogException;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.cache.ArchiveReadException;
import io.weirlog.log.cache.NotCachedException;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.memory.WorkMemory;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.v1.Leader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads this broker's partitions for clients of any protocol, never past the high watermark. Thread-safe; a read may
/// wait for a disk ([io.weirlog.replication.directory.ReadPools]), but never for the archive's store.
///
/// Answers that a client treats as final, such as a truncation or the log end, are given only after this broker has
/// confirmed that it still leads. Otherwise the answer is [ReadRefusal.NotLeader].
///
/// A reader that allows it may read from a follower, too (KIP-392): from one that is in sync, up to the watermark
/// that it knows. Cases that this follower cannot decide go to the leader.
///
/// The owner may close a log that a reader has just found. The partition has another role or another log by then,
/// so the reader is told to look for it again.
public final class PartitionReads {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionReads.class);
    private static final int FAILURES_LOGGED_PER_MINUTE_MAX = 10;
    private static final int REASON_CHARS_MAX = 300;
    /// The longest wait for a lookup's download. A broker that forwards the lookup waits a second longer.
    private static final long ARCHIVE_LOOKUP_MILLIS_MAX = 4_000;
    /// A lookup usually needs one download. The end of an epoch in a formerly compacted log also needs a footer and a
    /// block.
    private static final int ARCHIVE_LOOKUP_DOWNLOADS_MAX = 3;

    private final ReplicaManager partitions;
    private final LeadershipCheck leading;
    private final LogRateLimiter logLimiter = new LogRateLimiter(FAILURES_LOGGED_PER_MINUTE_MAX, Duration.ofMinutes(1));

    public PartitionReads(ReplicaManager partitions) {
        this.partitions = partitions;
        this.leading = new LeadershipCheck(partitions);
    }

    /// Reads whole batches.
    ///
    /// @return a completed future if there is data; a refusal may complete later, on any thread
    public CompletableFuture<PartitionReadResult> read(PartitionRead read) {
        return sure(read.id(), readNow(read), new PartitionReadResult.Refused(new ReadRefusal.NotLeader()));
    }

    /// Reads at the high watermark of a partition that this broker leads. That finds no records and touches no file, so
    /// a network thread may do it.
    ///
    /// @return empty for any other read, and for a reader from an earlier epoch, whose check may need the archive
    public Optional<PartitionReadResult.Data> readAtEnd(PartitionRead read) {
        return view(read.id()) instanceof PartitionView.Leading leader
                        && read.from() == leader.highWatermark().value()
                        && read.lastEpoch().orElse(leader.epoch()).equals(leader.epoch())
                        && judge(read, leader).outcome() instanceof PartitionReadResult.Data data
                ? Optional.of(data)
                : Optional.empty();
    }

    /// Brings the bytes of a later read into the page cache. That read reports any failure.
    public void prefetch(PartitionRead read) {
        try {
            if (view(read.id()) instanceof PartitionView.Open open) {
                new ReplicaRead(tiered(read.id(), open.epoch(), open.log()), read).prefetch(open.highWatermark());
            }
        } catch (LogClosedException | IOException e) {
            LOG.debug("{} cannot be read in advance", read.id(), e);
        }
    }

    /// Looks up an offset at the partition's leader.
    ///
    /// @param isolation whether the lookup ends at the high watermark or at the last stable offset
    /// @return completes on any thread, possibly before this returns
    public CompletableFuture<OffsetResult> list(TopicPartition id, OffsetQuery query, IsolationLevel isolation) {
        return list(new Lookup(id, query, isolation, false), ARCHIVE_LOOKUP_DOWNLOADS_MAX);
    }

    /// Like [#list], but a follower answers too, up to the watermark that it knows. The answer may be stale, so it
    /// suits only tools that compare replicas.
    public CompletableFuture<OffsetResult> listInReplica(TopicPartition id, OffsetQuery query) {
        return list(new Lookup(id, query, IsolationLevel.READ_UNCOMMITTED, true), ARCHIVE_LOOKUP_DOWNLOADS_MAX);
    }

    private record Lookup(TopicPartition id, OffsetQuery query, IsolationLevel isolation, boolean atFollower) {}

    private CompletableFuture<OffsetResult> list(Lookup lookup, int downloadsMax) {
        try {
            return sure(lookup.id(), listCached(lookup), new OffsetResult.Refused(new ReadRefusal.NotLeader()));
        } catch (NotCachedException miss) {
            var slow =
                    CompletableFuture.<OffsetResult>completedFuture(new OffsetResult.Refused(ReadRefusal.SLOW_ARCHIVE));
            return downloadsMax == 0
                    ? slow
                    : miss.download()
                            .endsWithin(ARCHIVE_LOOKUP_MILLIS_MAX)
                            .thenCompose(ended -> ended ? list(lookup, downloadsMax - 1) : slow);
        }
    }

    /// See [LeadershipCheck#in].
    public CompletableFuture<Boolean> confirmLeader(TopicPartition id, LeaderEpoch epoch) {
        return leading.in(id, epoch);
    }

    private <T> CompletableFuture<T> sure(TopicPartition id, ProvisionalResult<T> provisional, T notLeader) {
        return provisional.in().isEmpty()
                ? CompletableFuture.completedFuture(provisional.outcome())
                : leading.in(id, provisional.in().get()).thenApply(leads -> leads ? provisional.outcome() : notLeader);
    }

    public ProvisionalResult<PartitionReadResult> readNow(PartitionRead read) {
        var provisional = judge(read, view(read.id()));
        if (provisional.outcome() instanceof PartitionReadResult.Data data) {
            partitions.traffic().read(read.id(), data.slice().length());
            partitions
                    .readFailures()
                    .succeeded(read.id(), read.from(), data.slice().nextOffset().value());
        }
        return provisional;
    }

    private ProvisionalResult<PartitionReadResult> judge(PartitionRead read, PartitionView view) {
        try {
            return switch (view) {
                case PartitionView.Leading leader ->
                    new ReplicaRead(tiered(read.id(), leader.epoch(), leader.log()), read).readLeader(leader);
                case PartitionView.Following follower
                when read.fromFollower() && partitions.isInSync(read.id()) ->
                    ProvisionalResult.surely(readFollower(follower, read));
                case PartitionView.Following _, PartitionView.Closed _ -> refused(new ReadRefusal.NotLeader());
                case PartitionView.Opening _ -> refused(new ReadRefusal.Loading());
                case PartitionView.Failed(var _, var message) ->
                    refused(unlessLedElsewhere(read.id(), new ReadRefusal.StorageFailed(message)));
            };
        } catch (LogClosedException e) {
            return refused(new ReadRefusal.NotLeader());
        } catch (IOException e) {
            remember(read.id(), OptionalLong.of(read.from()), e);
            return refused(unlessLedElsewhere(read.id(), refusal(read.id(), e)));
        } catch (RuntimeException e) {
            remember(read.id(), OptionalLong.of(read.from()), e);
            throw e;
        }
    }

    /// Tells the health check of a failure. Damage, the archive and the system's limits have reports of their own, and
    /// a postponed or interrupted read has not failed.
    private void remember(TopicPartition id, OptionalLong offset, Exception failure) {
        if (!(failure instanceof ColdReadException
                || failure instanceof DamagedLogException
                || failure instanceof ArchiveReadException
                || failure instanceof ClosedChannelException
                || failure instanceof InterruptedIOException
                || (failure instanceof IOException io && SystemLimitException.isCauseOf(io)))) {
            var reason = Ascii.truncate(failure.toString(), REASON_CHARS_MAX, "...");
            partitions.readFailures().failed(id, offset, SafeText.of(reason));
        }
    }

    /// A follower's disk failure must not fail a read, because the leader also has the records.
    private ReadRefusal unlessLedElsewhere(TopicPartition id, ReadRefusal.Unreadable refusal) {
        return partitions.isLedElsewhere(id) ? new ReadRefusal.NotLeader() : refusal;
    }

    private static ProvisionalResult<PartitionReadResult> refused(ReadRefusal refusal) {
        return ProvisionalResult.surely(new PartitionReadResult.Refused(refusal));
    }

    public ReadRefusal.Unreadable refusal(TopicPartition id, IOException e) {
        for (var cause : Throwables.getCausalChain(e)) {
            if (cause instanceof NoRoomException full) {
                return new ReadRefusal.Overloaded(full.limit());
            }
        }
        if (SystemLimitException.isCauseOf(e)) {
            return new ReadRefusal.Overloaded(
                    e.getCause() instanceof TimeoutException ? "reads that wait for the disk" : "open files");
        }
        logFailure(id, e);
        return switch (e) {
            case CorruptLogException _ -> new ReadRefusal.Corrupt();
            case ArchiveReadException _ -> new ReadRefusal.StorageFailed(String.valueOf(e.getMessage()));
            default -> new ReadRefusal.StorageFailed("it cannot be read");
        };
    }

    /// Returns whether a repair has heard from all other replicas, and some damaged records exist on none of them.
    public boolean hasLostRecords(TopicPartition id) {
        var damage = partitions.repairs().damage(id);
        return !damage.lost().isEmpty() && damage.unanswered().isEmpty();
    }

    /// Reports batches that cannot be decoded. They came from this broker's replica, or were relayed from the leader.
    public void report(TopicPartition id, OffsetRange range, Optional<Leader> leader) {
        partitions.repairs().damaged(id, range);
        if (leader.isPresent() && !(view(id) instanceof PartitionView.Leading)) {
            partitions
                    .repairs()
                    .damagedAt(
                            new BrokerId(leader.get().getBrokerId()),
                            new LeaderEpoch(leader.get().getLeaderEpoch()),
                            id,
                            range);
        }
    }

    /// Logs a failed read, also that of a slice which [#read] has returned. Clients repeat such reads without end,
    /// so only some are logged.
    public void logFailure(TopicPartition id, IOException failure) {
        logLimiter
                .take(System.nanoTime())
                .ifPresent(leftOut ->
                        LOG.error("reading {} failed; {} more failed reads were not logged", id, leftOut, failure));
    }

    private PartitionReadResult readFollower(PartitionView.Following view, PartitionRead read) throws IOException {
        var found = new ReplicaRead(tiered(read.id(), view.epoch(), view.log()), read).readFollower(view);
        if (found.isEmpty()) {
            return new PartitionReadResult.Refused(new ReadRefusal.NotLeader());
        }
        partitions.replicationStats().readFromFollower(found.get().slice().length());
        return found.get();
    }

    private TieredLog tiered(TopicPartition id, LeaderEpoch epoch, PartitionLog log) {
        return new TieredLog(id, epoch, log, partitions.archiveCache());
    }

    /// Looks up an offset without waiting. It refuses a lookup that needs a download; a retry gets the result.
    public ProvisionalResult<OffsetResult> listNow(TopicPartition id, OffsetQuery query, IsolationLevel isolation) {
        try {
            return listCached(new Lookup(id, query, isolation, false));
        } catch (NotCachedException miss) {
            return unlisted(ReadRefusal.SLOW_ARCHIVE);
        }
    }

    private ProvisionalResult<OffsetResult> listCached(Lookup lookup) throws NotCachedException {
        var id = lookup.id();
        try {
            return switch (view(id)) {
                case PartitionView.Leading leader -> search(leader, lookup);
                case PartitionView.Following follower
                when lookup.atFollower() ->
                    ProvisionalResult.surely(search(follower, lookup).outcome());
                case PartitionView.Following _, PartitionView.Closed _ -> unlisted(new ReadRefusal.NotLeader());
                case PartitionView.Opening _ -> unlisted(new ReadRefusal.Loading());
                case PartitionView.Failed(var _, var message) ->
                    unlisted(unlessLedElsewhere(id, new ReadRefusal.StorageFailed(message)));
            };
        } catch (NotCachedException miss) {
            throw miss;
        } catch (LogClosedException e) {
            return unlisted(new ReadRefusal.NotLeader());
        } catch (IOException e) {
            remember(id, OptionalLong.empty(), e);
            return unlisted(refusal(id, e));
        }
    }

    private ProvisionalResult<OffsetResult> search(PartitionView.Open view, Lookup lookup) throws IOException {
        return new OffsetSearch(view, tiered(lookup.id(), view.epoch(), view.log()), lookup.isolation())
                .find(lookup.query());
    }

    private static ProvisionalResult<OffsetResult> unlisted(ReadRefusal refusal) {
        return ProvisionalResult.surely(new OffsetResult.Refused(refusal));
    }

    /// Returns the heap that large reads share.
    public WorkMemory work() {
        return partitions.account().work();
    }

    private PartitionView view(TopicPartition id) {
        return partitions.view(id).orElseGet(PartitionView.Closed::new);
    }

    /// Whether a reader can begin at an offset in this broker's own copy, though another broker leads.
    public boolean followerHas(TopicPartition id, long offset) {
        return view(id) instanceof PartitionView.Following follower
                && partitions.isInSync(id)
                && ReplicaRead.covers(follower, offset);
    }

    /// The epoch of the record before `offset`, for the reader's next read; empty if that is not known.
    public Optional<LeaderEpoch> epochBefore(TopicPartition id, long offset) {
        if (offset <= 0) {
            return Optional.empty();
        }
        var before = new Offset(offset - 1);
        return view(id) instanceof PartitionView.Open open
                ? tiered(id, open.epoch(), open.log()).epochAt(before)
                : Optional.empty();
    }

    /// As [Backlog#of]; empty if this broker does not lead the partition, or cannot read it.
    public Optional<Backlog> backlog(TopicPartition id, long offset, boolean counted) {
        try {
            return view(id) instanceof PartitionView.Leading leader
                    ? Optional.of(Backlog.of(
                            tiered(id, leader.epoch(), leader.log()), offset, leader.highWatermark(), counted))
                    : Optional.empty();
        } catch (LogClosedException | IOException e) {
            LOG.debug("the unread records of {} cannot be counted", id, e);
            return Optional.empty();
        }
    }

    /// Returns where an epoch has ended; empty unless this broker leads the partition, and still knows that.
    public Optional<Offset> exactEndOfEpoch(TopicPartition id, LeaderEpoch epoch) {
        return view(id) instanceof PartitionView.Leading leader
                ? leader.log().exactEndOfEpoch(epoch)
                : Optional.empty();
    }

    /// Returns the high watermark; empty unless this broker leads the partition.
    public OptionalLong highWatermark(TopicPartition id) {
        return view(id) instanceof PartitionView.Leading leader
                ? OptionalLong.of(leader.highWatermark().value())
                : OptionalLong.empty();
    }

    /// Returns the node's time, from which the ages of records count.
    public long nowMillis() {
        return partitions.clock().wallMillis();
    }
}
