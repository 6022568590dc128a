package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumDescription.Progress;
import io.weirlog.scheduler.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches a voter's elections, flushes and commits. It carries out what [ElectionBackoff], [LostMajority],
/// [LateFlush] and [StuckEntries] decide.
final class VoterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterWatch.class);
    private static final long LOOK_MILLIS = 100;
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(2);

    private final RatisMembership membership;
    private final QuorumConfig.Timeouts timeouts;
    private final LateFlush flush;
    private final LeaderContact contact;
    private final LostMajority majority = new LostMajority();
    private final StuckEntries stuck = new StuckEntries();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("metadata-watch").factory());

    private long lookedMillis = nowMillis();
    private long nextHandOverMillis = lookedMillis;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean steppingDown = new AtomicBoolean();
    private volatile long flushWaitMillis;
    private volatile int electionMillis;

    VoterWatch(RatisMembership membership, QuorumConfig.Timeouts timeouts, LeaderContact contact) {
        this.contact = contact;
        this.membership = membership;
        this.timeouts = timeouts;
        this.flush = new LateFlush(timeouts.flushMillis());
        this.electionMillis = timeouts.electionMillis();
    }

    void start(RaftServer.Division division) {
        var adjustable = AdjustableTimeouts.install(division, contact);
        var backoff = new ElectionBackoff(
                timeouts.electionMillis(), division.getInfo().getCurrentTerm(), nowMillis());
        var _ = Scheduler.every(
                Duration.ofMillis(LOOK_MILLIS), timer, "voter-watch", () -> look(division, backoff, adjustable));
    }

    /// Returns the watch's timer, which other checks may share if they never block.
    ScheduledExecutorService timer() {
        return timer;
    }

    long flushWaitMillis() {
        return flushWaitMillis;
    }

    void doubtOwnLinks() {
        stuck.doubtOwnLinks();
    }

    Duration electionTimeout() {
        return Duration.ofMillis(electionMillis);
    }

    private void look(RaftServer.Division division, ElectionBackoff backoff, AdjustableTimeouts adjustable) {
        var info = division.getInfo();
        try {
            if (!info.isAlive()) {
                flushWaitMillis = 0;
                return;
            }
            long now = nowMillis();
            int wanted = backoff.step(now, info.getCurrentTerm(), info.getLeaderId() != null);
            if (wanted > electionMillis) {
                LOG.warn("elections keep failing: the election timeout is {} ms for now", wanted);
            }
            // Cap the elapsed time: a late check indicates a paused or starved process, not a slow disk.
            long elapsedMillis = Math.min(now - lookedMillis, 2 * LOOK_MILLIS);
            var heir = flush.step(elapsedMillis, sight(division));
            var silences = othersSilenceMillis(division);
            var log = division.getRaftLog();
            boolean isStuck = stuck.step(
                    elapsedMillis,
                    new StuckEntries.Sight(log.getLastCommittedIndex() + 1, log.getFlushIndex() + 1, silences));
            lookedMillis = now;
            flushWaitMillis = flush.waitMillis();
            adjustable.set(heir.isPresent() || isStuck ? backoff.standBack(now) : wanted);
            electionMillis = adjustable.electionMillis();
            heir.ifPresent(voter -> handOver(voter, now));
            long silenceMillis = LostMajority.silenceMillis(silences);
            adjustable.majoritySilentFor(silenceMillis);
            if (majority.step(contact.tick(), silenceMillis, electionMillis)) {
                stepDown("no majority of the controllers has answered for " + silenceMillis + " ms");
            } else if (isStuck) {
                stepDown("the other controllers answer, but do not get the new entries (check the MTU)");
            }
        } catch (RuntimeException e) {
            // Ratis throws if the member closes during the check.
            if (info.isAlive()) {
                throw e;
            }
        }
    }

    private List<Long> othersSilenceMillis(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return List.of();
        }
        var quorum = membership.describe(division);
        return quorum.voters().stream()
                .filter(voter -> !voter.id().equals(quorum.self()))
                .map(voter -> voter.progress()
                        .map(progress -> progress.lastContact().toMillis())
                        .orElse(0L))
                .toList();
    }

    private void stepDown(String why) {
        if (steppingDown.compareAndSet(false, true)) {
            LOG.warn("{}: this one steps down", why);
            var _ = CompletableFuture.completedFuture(HAND_OVER_MAX)
                    .thenComposeAsync(membership::stepDown, Thread::startVirtualThread)
                    .orTimeout(HAND_OVER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((_, _) -> steppingDown.set(false));
        }
    }

    private LateFlush.Sight sight(RaftServer.Division division) {
        var log = division.getRaftLog();
        var last = log.getLastEntryTermIndex();
        long logEnd = last == null ? 0 : last.getIndex() + 1;
        long flushedEnd = log.getFlushIndex() + 1;
        var matchEnds = new HashMap<BrokerId, Long>();
        if (logEnd > flushedEnd && division.getInfo().isLeader()) {
            var quorum = membership.describe(division);
            for (var voter : quorum.voters()) {
                if (!voter.id().equals(quorum.self())) {
                    matchEnds.put(
                            voter.id(), voter.progress().map(Progress::matchEnd).orElse(0L));
                }
            }
        }
        return new LateFlush.Sight(logEnd, flushedEnd, matchEnds);
    }

    /// Transfers leadership on a separate thread, because Ratis takes a lock whose holder may be waiting for the disk.
    private void handOver(BrokerId heir, long nowMillis) {
        if (nowMillis < nextHandOverMillis || !asking.compareAndSet(false, true)) {
            return;
        }
        nextHandOverMillis = nowMillis + HAND_OVER_MAX.toMillis();
        LOG.warn("the metadata's disk has not answered for {} ms: controller {} takes over", flushWaitMillis, heir);
        Thread.ofVirtual().name("metadata-hand-over").start(() -> {
            try {
                var _ = membership.handOver(heir, HAND_OVER_MAX).thenAccept(this::stepDownUnless);
            } finally {
                asking.set(false);
            }
        });
    }

    /// Steps down if the transfer failed and the disk still hangs. Ratis refuses a transfer until the term's first
    /// entry or a change of the voters is committed, and both need this voter's disk.
    private void stepDownUnless(boolean handedOver) {
        if (!handedOver && flushWaitMillis >= timeouts.flushMillis()) {
            var _ = membership.stepDown(HAND_OVER_MAX);
        }
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
