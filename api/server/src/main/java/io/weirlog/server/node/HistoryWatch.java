package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumDescription;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.controller.VoterAnswer;
import io.weirlog.server.controller.VoterCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares a running voter's history with those of the other controllers, and stops the voter if the cluster has
/// continued without it or its directory went back. A healthy quorum makes one comparison per follower and term.
final class HistoryWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);

    /// A starting voter waits at least a second for its first election, so the comparison usually comes first.
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private final MetadataQuorum quorum;
    private final Controllers controllers;
    private final VoterCalls calls;
    private final VoterFindings findings;
    /// The quorum keeps each copy of this future until it fails, so one copy serves all checks.
    private final CompletableFuture<Throwable> failure;

    private final Set<BrokerId> apart;
    private final long logEndAtStart;
    private final Set<BrokerId> asked = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Timers.named("voter-histories");

    /// The last term whose leader has been compared.
    private volatile long comparedTerm;

    /// @param findings which this class keeps up to date
    HistoryWatch(MetadataQuorum quorum, Controllers controllers, VoterCalls calls, VoterFindings findings) {
        this.quorum = quorum;
        this.controllers = controllers;
        this.calls = calls;
        this.failure = quorum.failure();
        this.findings = findings;
        this.apart = findings.apart();
        this.logEndAtStart = quorum.describe().logEnd();
        var _ = Scheduler.every(INTERVAL, timer, "voter-histories", this::look);
    }

    private synchronized void look() {
        var role = quorum.role();
        if (timer.isShutdown() || failure.isDone() || role instanceof QuorumRole.NotVoter) {
            return;
        }
        var seen = quorum.describe();
        controllers.allAddresses().forEach((id, address) -> {
            if (!id.equals(seen.self()) && (apart.contains(id) || isInDoubt(id, role, seen)) && asked.add(id)) {
                var own = quorum.history(false);
                if (own.voters().contains(id)) {
                    calls.connections().retryNow(address);
                }
                var _ = calls.askWithQuorum(id, address)
                        .thenAccept(answer -> compare(own, id, answer))
                        .whenComplete((_, _) -> asked.remove(id));
            }
        });
    }

    private boolean isInDoubt(BrokerId id, QuorumRole role, QuorumDescription seen) {
        return switch (role) {
            case QuorumRole.Active _ ->
                seen.voter(id)
                        .map(voter -> !voter.isInSync())
                        .orElseGet(() -> quorum.feed().image().controller(id).isPresent());
            case QuorumRole.Following(var leader) -> leader.equals(id) && seen.term() != comparedTerm;
            case QuorumRole.Searching(), QuorumRole.NotVoter() -> true;
        };
    }

    private synchronized void compare(VoterHistory own, BrokerId id, Optional<VoterAnswer> answer) {
        if (timer.isShutdown()) {
            return;
        }
        var verdict = answer.map(VoterAnswer::history).map(own::against).orElse(VoterHistory.HistoryVerdict.SAME);
        if (verdict == VoterHistory.HistoryVerdict.SAME) {
            apart.remove(id);
            answer.ifPresent(other -> findings.committed(own, other));
            if (answer.filter(this::showsOlderCopy).isPresent()) {
                timer.shutdown();
                quorum.supersede(
                        "this controller's metadata are an older copy: it has acknowledged entries to controller " + id
                                + " that it no longer has. Start this node again: it leaves the quorum, and joins again (M1)");
            } else if (answer.map(other -> other.history().confirmed() && other.hasQuorum())
                            .orElse(true)
                    && quorum.role().equals(new QuorumRole.Following(id))) {
                comparedTerm = own.term();
            }
        } else if (apart.add(id)) {
            LOG.warn("controller {} has another history of the metadata: its Raft messages are refused (M5)", id);
        }
        if (verdict == VoterHistory.HistoryVerdict.SUPERSEDED) {
            timer.shutdown();
            quorum.supersede("the metadata went back: controller " + id + " has continued without this one's history."
                    + " Start this node again: it sets its metadata aside, and joins with its partitions (M5)");
        }
    }

    /// The active controller never sends acknowledged entries again, so an older copy's log stays as it was.
    private boolean showsOlderCopy(VoterAnswer answer) {
        var seen = quorum.describe();
        return logEndAtStart > 0
                && seen.logEnd() == logEndAtStart
                && answer.showsLossOf(seen.self(), seen.term(), Math.max(seen.logEnd(), seen.commitEnd()));
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
    }
}
