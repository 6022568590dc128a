package io.weirlog.metadata.quorum;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.MembershipResult.Reason;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumDescription;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.VoterAddresses;
import io.weirlog.metadata.VoterRules;
import io.weirlog.metadata.VoterRules.Result;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.ratis.RatisNode;
import io.weirlog.metadata.ratis.VoteChange;
import io.weirlog.scheduler.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the changes that [VoterRules] allow and the corrections of [VoterAddresses], one at a time.
final class VoterChanges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterChanges.class);
    private static final Duration CORRECTION_INTERVAL = Duration.ofSeconds(1);
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(5);
    private static final long LOOK_MILLIS = 50;

    private final RatisNode node;
    private final VoterAddresses addresses;
    private final Executor executor;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("metadata-addresses").factory());
    private final AtomicBoolean underWay = new AtomicBoolean();

    VoterChanges(RatisNode node, VoterAddresses addresses, Executor executor) {
        this.node = node;
        this.addresses = addresses;
        this.executor = executor;
        var _ = Scheduler.every(CORRECTION_INTERVAL, timer, "voter-addresses", this::correctAddresses);
    }

    /// A correction that fails is still due at the next check.
    private void correctAddresses() {
        try {
            if (node.role() instanceof QuorumRole.Active
                    && !addresses.due(node.describe()).isEmpty()) {
                var _ = alone(this::correctAddresses, 0);
            }
        } catch (MetadataUnavailableException | IllegalStateException e) {
            LOG.debug("no address is corrected: the quorum member has closed", e);
        }
    }

    private CompletableFuture<MembershipResult> correctAddresses(QuorumDescription quorum) {
        return node.setAddresses(addresses.corrected(quorum)).whenComplete((result, _) -> {
            if (result instanceof MembershipResult.Done) {
                addresses
                        .due(quorum)
                        .forEach(voter -> LOG.info(
                                "controller {} now has the address {}, as controller.quorum says",
                                voter.id(),
                                voter.address()));
            }
        });
    }

    CompletableFuture<MembershipResult> add(BrokerId id, Endpoint endpoint) {
        return alone(quorum -> switch (VoterRules.add(quorum, id, endpoint)) {
            case Result.Already() -> done(quorum);
            case Result.Forbidden(var reason, var message) -> refused(reason, message);
            case Result.Allowed() -> {
                var next = new ArrayList<>(addresses.corrected(quorum));
                next.add(new QuorumConfig.Voter(id, endpoint));
                yield node.setVoters(voters(quorum), next);
            }
        });
    }

    CompletableFuture<MembershipResult> remove(BrokerId id) {
        return alone(quorum -> remove(quorum, id));
    }

    CompletableFuture<MembershipResult> removeOnce(BrokerId id, long seenCommitEnd) {
        return alone(quorum -> CompletableFuture.supplyAsync(() -> node.lastChange(id, seenCommitEnd), executor)
                .thenCompose(change -> removeAfter(change, quorum, id)));
    }

    private CompletableFuture<MembershipResult> removeAfter(VoteChange change, QuorumDescription quorum, BrokerId id) {
        boolean votes = quorum.voter(id).isPresent();
        return switch (change) {
            case NONE -> remove(quorum, id);
            case JOINED -> done(quorum);
            case LEFT -> votes ? refused(Reason.CHANGE_UNDER_WAY, "node " + id + " is being removed") : done(quorum);
            case UNKNOWN ->
                votes
                        ? refused(
                                Reason.HISTORY_GONE,
                                "node " + id + " may have left and joined again; check the list of controllers")
                        : done(quorum);
        };
    }

    private CompletableFuture<MembershipResult> remove(QuorumDescription quorum, BrokerId id) {
        return switch (VoterRules.remove(quorum, id)) {
            case Result.Already() -> done(quorum);
            case Result.Forbidden(var reason, var message) -> refused(reason, message);
            case Result.Allowed() ->
                id.equals(quorum.self())
                        ? handOver(quorum)
                        : node.setVoters(
                                voters(quorum),
                                voters(quorum).stream()
                                        .filter(voter -> !voter.id().equals(id))
                                        .toList());
        };
    }

    @FunctionalInterface
    private interface Change {
        CompletableFuture<MembershipResult> begin(QuorumDescription quorum);
    }

    private CompletableFuture<MembershipResult> alone(Change change) {
        return alone(change, VoterRules.SILENCE_MAX.toMillis());
    }

    /// @param waitMillisMax how long to wait for the voters' first responses after an election
    private CompletableFuture<MembershipResult> alone(Change change, long waitMillisMax) {
        var quorum = node.describe();
        if (waitMillisMax > 0 && VoterRules.awaitsFirstAnswer(quorum)) {
            var later = CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, later)
                    .thenComposeAsync(_ -> alone(change, waitMillisMax - LOOK_MILLIS), executor);
        }
        if (!(node.role() instanceof QuorumRole.Active)) {
            var leader = quorum.leader().filter(id -> !id.equals(quorum.self()));
            return CompletableFuture.completedFuture(new MembershipResult.NotActive(leader));
        }
        if (!underWay.compareAndSet(false, true)) {
            return refused(Reason.CHANGE_UNDER_WAY, "another change of the voters is in progress; wait for it");
        }
        try {
            return change.begin(quorum).whenCompleteAsync((result, error) -> underWay.set(false), executor);
        } catch (RuntimeException e) {
            underWay.set(false);
            throw e;
        }
    }

    /// Transfers leadership to the most up-to-date healthy voter. If a leader removed itself instead, the others would
    /// notice only after their election timeouts.
    private CompletableFuture<MembershipResult> handOver(QuorumDescription quorum) {
        var heir = VoterRules.heir(quorum, _ -> true).orElseThrow();
        return node.handOver(heir, HAND_OVER_MAX)
                .thenApply(handed -> handed
                        ? new MembershipResult.NotActive(Optional.of(heir))
                        : new MembershipResult.Refused(
                                Reason.QUORUM_AT_RISK,
                                "the active controller could not hand over to voter %s; try again".formatted(heir)));
    }

    private static List<QuorumConfig.Voter> voters(QuorumDescription quorum) {
        return quorum.voters().stream()
                .map(voter -> new QuorumConfig.Voter(voter.id(), voter.endpoint()))
                .toList();
    }

    private static CompletableFuture<MembershipResult> done(QuorumDescription quorum) {
        return CompletableFuture.completedFuture(new MembershipResult.Done(
                voters(quorum).stream().map(QuorumConfig.Voter::id).toList()));
    }

    private static CompletableFuture<MembershipResult> refused(Reason reason, String message) {
        return CompletableFuture.completedFuture(new MembershipResult.Refused(reason, message));
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
