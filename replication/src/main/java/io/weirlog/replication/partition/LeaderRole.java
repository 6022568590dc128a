package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.DeletionDecision;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.LeaderEffect;
import io.weirlog.replication.core.LeaderEvent;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.LeaderPartition;
import io.weirlog.replication.core.LogOutline;
import io.weirlog.replication.core.RunningTime;
import io.weirlog.replication.link.FollowerStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The role of a replica that leads its partition. It carries out the effects of its `LeaderPartition`: it feeds the
/// followers and publishes the high watermark. [LeaderAppends] handles the producers.
final class LeaderRole implements PartitionRole {
    private final RoleContext host;
    private final HostServices services;
    private final PublishedView published;
    private final PartitionLog log;
    private final LeaderPartition leader;
    private final RunningTime time;
    private final LeaderAppends appends;
    private final ProofRequests proofRequests = new ProofRequests();
    private final Map<BrokerId, FollowerStream> streams = new HashMap<>();
    private PartitionAssignment assignment;
    private Offset logStart;

    /// @param openLog a log that has durably begun the leader epoch (R4)
    LeaderRole(
            RoleContext host,
            HostServices services,
            PublishedView published,
            PartitionAssignment assignment,
            PartitionLog openLog) {
        this.host = host;
        this.services = services;
        this.published = published;
        this.assignment = assignment;
        this.log = openLog;
        this.logStart = LogOutline.of(openLog).announcedStart();
        var options = new LeaderPartition.Options(
                services.self(),
                assignment.logConfig().durability(),
                services.lagMax().toMillis());
        var nowMillis = services.nowMillis();
        this.time = new RunningTime(nowMillis);
        this.leader = new LeaderPartition(
                options, assignment.metadata(), LogOutline.of(openLog), published.highWatermark(), nowMillis);
        this.appends = new LeaderAppends(
                host,
                services,
                openLog,
                leader,
                task -> host.whileIn(this, task, () -> {}),
                () -> step(new LeaderEvent.Appended()));
    }

    /// See [LeaderPartition#continueFrom].
    void continueFrom(LeaderPartition former) {
        leader.continueFrom(former);
    }

    /// Runs the new leader's initial effects.
    void start() {
        run(leader.start());
    }

    LeaderEpoch epoch() {
        return leader.epoch();
    }

    @Override
    public Offset highWatermark() {
        return leader.highWatermark();
    }

    /// See [LeaderPartition#copiedEnd].
    Offset copiedEnd() {
        return leader.copiedEnd();
    }

    // Appends.

    LeaderAppends appends() {
        return appends;
    }

    boolean hasWaiters() {
        return appends.hasWaiters() || !proofRequests.isEmpty();
    }

    void expire(long nowNanos) {
        appends.expire(nowNanos);
        proofRequests.expire(nowNanos);
    }

    /// See `ReplicaManager.confirmLeader`.
    void confirm(boolean needsFollowers, long deadlineNanos, CompletableFuture<Boolean> answer) {
        if (proofRequests.add(needsFollowers, deadlineNanos, answer)) {
            step(new LeaderEvent.ProofWanted(proofRequests.newest(), needsFollowers));
        }
    }

    // Events.

    @Override
    public void synced() {
        step(new LeaderEvent.Synced());
    }

    @Override
    public void tick(long nowMillis) {
        step(new LeaderEvent.Tick(time.tick(nowMillis)));
        published.lags(leader.lags());
    }

    @Override
    public long restMillis() {
        return leader.isAtRest() ? Long.MAX_VALUE : 0;
    }

    @Override
    public void changed(PartitionAssignment changed) {
        var before = assignment;
        assignment = changed;
        streams.forEach((follower, stream) -> {
            if (before.stateOf(follower) != changed.stateOf(follower)) {
                stream.changed(changed.id(), changed.stateOf(follower));
            }
        });
        services.stats().inSyncChanged(before.metadata(), changed.metadata());
        step(new LeaderEvent.MetadataChanged(changed.metadata()));
    }

    void said(FollowerStream stream, FollowerMessage message) {
        var follower = stream.follower();
        switch (message) {
            case FollowerMessage.Open open -> {
                streams.put(follower, stream);
                step(new LeaderEvent.FollowerOpened(follower, open));
            }
            case FollowerMessage.Ack ack when isCurrent(stream) -> step(new LeaderEvent.FollowerAcked(follower, ack));
            case FollowerMessage.Close close
            when isCurrent(stream) -> step(new LeaderEvent.FollowerClosed(follower, close));
            case FollowerMessage.StillFollows answer
            when isCurrent(stream) -> step(new LeaderEvent.FollowerStillFollows(follower, answer));
            // The session was opened before this role began.
            case FollowerMessage.Ack ack -> stream.answer(assignment.id(), NotLeaderReplies.unknownSession(ack));
            case FollowerMessage.StillFollows stale -> {}
            case FollowerMessage.Close stale -> {}
        }
    }

    void gone(FollowerStream stream) {
        if (streams.remove(stream.follower(), stream)) {
            step(new LeaderEvent.FollowerGone(stream.follower()));
        }
    }

    private boolean isCurrent(FollowerStream stream) {
        return stream.equals(streams.get(stream.follower()));
    }

    /// Notifies the followers if the log start has changed.
    void logStartMayHaveMoved() {
        var start = LogOutline.of(log).announcedStart();
        if (!start.equals(logStart)) {
            logStart = start;
            step(new LeaderEvent.LogStartMoved());
        }
    }

    /// See [LeaderPartition#judgeDeletion].
    DeletionDecision judgeDeletion(Optional<Offset> before) {
        return leader.judgeDeletion(before);
    }

    // Effects.

    private void step(LeaderEvent event) {
        run(leader.step(event));
    }

    private void run(List<LeaderEffect> effects) {
        for (var effect : effects) {
            switch (effect) {
                case LeaderEffect.SyncLog() -> host.requestSync();
                case LeaderEffect.AcknowledgeLocal(var end) -> appends.safeHere(end);
                case LeaderEffect.AnnounceHighWatermark(var end) -> {
                    // Publish before acknowledging, so that an acknowledged record is always readable.
                    published.announce(end);
                    appends.committed(end);
                    published.wakeReaders(end);
                }
                case LeaderEffect.Answer(var follower, var message) -> {
                    count(follower, message);
                    stream(follower)
                            .ifPresent(stream -> stream.answer(
                                    assignment.id(),
                                    assignment.elections().cutDetails().limit(message)));
                }
                case LeaderEffect.StartSending(var follower, var session, var from) ->
                    stream(follower)
                            .ifPresent(stream -> stream.startSending(
                                    assignment.id(), session, from, log.logEndOffset(), assignment.stateOf(follower)));
                case LeaderEffect.StopSending(var follower) ->
                    stream(follower).ifPresent(stream -> stream.stopSending(assignment.id()));
                case LeaderEffect.OfferMore(var end) ->
                    streams.values().forEach(stream -> stream.offer(assignment.id(), end));
                case LeaderEffect.ProposeIsr(var proposal) -> propose(proposal);
                case LeaderEffect.AskController(var number, var unchanged) ->
                    host.ask(
                            this,
                            unchanged,
                            outcome -> step(new LeaderEvent.ControllerAnswered(number, isLedHere(outcome))));
                case LeaderEffect.LeadershipProved(var number) -> proofRequests.proved(number, false);
                case LeaderEffect.LogStartProved(var number) -> proofRequests.proved(number, true);
            }
        }
    }

    private boolean isLedHere(IsrController.Result outcome) {
        return outcome instanceof IsrController.Result.Altered(var epoch, var _) && epoch.equals(leader.epoch());
    }

    private void count(BrokerId follower, LeaderMessage message) {
        if (message instanceof LeaderMessage.Refused refused) {
            switch (refused.reason()) {
                case PROTOCOL_VIOLATION ->
                    services.stats()
                            .refuse(
                                    BadInput.ACKNOWLEDGEMENT,
                                    "an acknowledgement of " + host.name() + " from broker " + follower);
                case STALE_BROKER_EPOCH, NOT_A_REPLICA ->
                    services.stats()
                            .refuseIfLasting(
                                    BadInput.OPENING,
                                    "broker " + follower + " as a follower of " + host.name() + ": "
                                            + refused.reason());
                // These refusals are normal while a metadata change propagates.
                case NOT_LEADER, STALE_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OUT_OF_RANGE -> {}
            }
        }
    }

    private Optional<FollowerStream> stream(BrokerId follower) {
        return Optional.ofNullable(streams.get(follower));
    }

    private void propose(IsrProposal proposal) {
        host.propose(proposal, outcome -> answer(proposal, outcome));
    }

    private static LeaderEvent.ProposalAnswered answer(IsrProposal proposal, IsrController.Result outcome) {
        return switch (outcome) {
            case IsrController.Result.Altered(var epoch, var partitionEpoch)
            when epoch.equals(proposal.leaderEpoch()) -> new LeaderEvent.IsrAltered(proposal.number(), partitionEpoch);
            // Granted, but the leader epoch has changed since. The metadata will show that soon.
            case IsrController.Result.Altered elsewhere -> new LeaderEvent.IsrRefused(proposal.number(), true);
            case IsrController.Result.Refused(var overtaken) ->
                new LeaderEvent.IsrRefused(proposal.number(), overtaken);
            case IsrController.Result.Unknown() -> new LeaderEvent.IsrUnknown(proposal.number());
        };
    }

    /// See [RoleContext#propose].
    void answered(LeaderEvent.ProposalAnswered answer) {
        step(answer);
    }

    /// Saves the state machine, so that a later leader role in the same epoch can continue from it.
    @Override
    public void leaveTo(FormerRoles former) {
        former.led(leader);
    }

    @Override
    public void end(AppendResult.UnknownCause cause, String message) {
        run(leader.end());
        appends.end(cause, message);
        proofRequests.drain();
    }
}
