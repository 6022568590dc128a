package io.weirlog.server.replication;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.IsrResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.ElectLeaders;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.controller.LogForks;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.server.Uuids;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the in-sync set changes of this broker's leaders to the controller, many in one command.
///
/// A command with an unknown outcome is retried unchanged, with the same request id, until it gets a reply. So no copy
/// of it can be applied after its leaders have concluded that it was rejected (R9).
public final class MetadataIsrController implements IsrController, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataIsrController.class);
    private static final long RETRY_MILLIS = 100;

    private final BrokerId self;
    private final MetadataClient metadata;
    private final Supplier<MetadataImage> image;
    /// Runs tasks after a pause.
    private final Executor later;
    /// The broker epoch; empty until the broker has registered.
    private volatile Optional<BrokerEpoch> epoch = Optional.empty();

    /// The forks that wait for the next command. Its lock also guards [#isProposingForks].
    private final SequencedMap<TopicPartition, ElectLeaders> forks = new LinkedHashMap<>();

    private boolean isProposingForks;
    private volatile boolean closed;

    private volatile Optional<String> forkRefusal = Optional.empty();

    public MetadataIsrController(BrokerId self, MetadataClient metadata, Supplier<MetadataImage> image) {
        this(self, metadata, image, CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS));
    }

    /// @param later runs each task after the pause that comes before another attempt
    public MetadataIsrController(
            BrokerId self, MetadataClient metadata, Supplier<MetadataImage> image, Executor later) {
        this.self = self;
        this.metadata = metadata;
        this.image = image;
        this.later = later;
    }

    /// Sets the broker epoch. Until then all changes of in-sync sets are refused.
    public void registered(BrokerEpoch registered) {
        epoch = Optional.of(registered);
    }

    @Override
    public CompletableFuture<List<Result>> alter(List<Change> changes) {
        if (epoch.isEmpty()) {
            return CompletableFuture.completedFuture(all(changes, new Result.Refused(false)));
        }
        var proposer = changes.stream()
                .findFirst()
                .flatMap(Change::onBehalfOf)
                .orElse(new IsrProposal.Member(self, epoch.get()));
        var command = new MetadataCommand.AlterIsr(
                Uuids.newRequestId(),
                proposer.id(),
                proposer.epoch(),
                changes.stream().map(MetadataIsrController::change).toList());
        return propose(command).handle((reply, failure) -> outcomes(changes, reply, failure));
    }

    /// One attempt is enough: the client repeats a deletion whose outcome is unknown.
    @Override
    public CompletableFuture<Boolean> advanceStart(
            TopicPartition partition, LeaderEpoch leaderEpoch, Offset start, Optional<LeaderEpoch> epochBefore) {
        var request = new ArchiveRequest.AdvanceStart(partition, leaderEpoch, start, epochBefore);
        return metadata.propose(new MetadataCommand.AlterArchive(Uuids.newRequestId(), request))
                .handle((reply, _) -> reply instanceof MetadataReply.Done);
    }

    @Override
    public boolean secureFork(TopicPartition partition, Offset end, Optional<LeaderEpoch> lastEpoch) {
        var command = LogForks.ofShortLog(image.get(), self, partition, end.value(), lastEpoch, Uuids.newRequestId());
        if (command.isPresent()) {
            synchronized (forks) {
                forks.put(partition, command.get());
                if (!isProposingForks) {
                    isProposingForks = true;
                    later.execute(this::proposeForks);
                }
            }
        }
        return command.isEmpty();
    }

    @Override
    public Optional<String> forkRefusal() {
        return forkRefusal;
    }

    /// Proposes many forks in one command, and one command at a time, because each makes all coordinators visit all
    /// topics. A log whose fork gets lost asks again.
    private void proposeForks() {
        var candidates = new HashMap<TopicPartition, BrokerId>();
        var comparedAt = new HashMap<TopicPartition, Long>();
        var offsets = new LinkedHashMap<TopicPartition, Long>();
        synchronized (forks) {
            if (forks.isEmpty() || closed) {
                isProposingForks = false;
                return;
            }
            while (!forks.isEmpty() && offsets.size() < MetadataLimits.ELECTIONS_PER_COMMAND_MAX) {
                var one = forks.pollFirstEntry().getValue();
                candidates.putAll(one.candidates());
                comparedAt.putAll(one.comparedAt());
                offsets.putAll(one.forks());
            }
        }
        var partitions = List.copyOf(offsets.keySet());
        var _ = metadata.propose(new ElectLeaders(
                        Uuids.newRequestId(), ElectionKind.UNCLEAN, partitions, candidates, comparedAt, offsets))
                .thenAccept(this::noteRefusal)
                .whenCompleteAsync((_, _) -> proposeForks(), later);
    }

    private void noteRefusal(MetadataReply reply) {
        if (reply instanceof MetadataReply.Rejected(var reason, var message)
                && reason == RejectReason.INVALID_RECOVERY) {
            forkRefusal = Optional.of(message);
        }
    }

    private CompletableFuture<MetadataReply> propose(MetadataCommand command) {
        return metadata.propose(command)
                .exceptionallyCompose(failure ->
                        isCertainlyNotApplied(failure) ? CompletableFuture.failedFuture(failure) : again(command));
    }

    /// Retries until a reply arrives or the node stops. Once one attempt had an unknown outcome, a later failure no
    /// longer proves that the command was not applied.
    private CompletableFuture<MetadataReply> again(MetadataCommand command) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the broker stops"));
        }
        return CompletableFuture.runAsync(() -> {}, later)
                .thenCompose(now -> metadata.propose(command))
                .exceptionallyCompose(failure -> again(command));
    }

    private static boolean isCertainlyNotApplied(Throwable failure) {
        var cause = Futures.cause(failure);
        return cause instanceof MetadataUnavailableException unavailable && unavailable.outcomeKnownNotApplied();
    }

    @Override
    public void close() {
        closed = true;
    }

    private static IsrChange change(Change change) {
        var proposal = change.proposal();
        return new IsrChange(
                change.partition(),
                proposal.leaderEpoch(),
                proposal.partitionEpoch(),
                proposal.inSync().stream()
                        .map(member -> new IsrChange.Member(member.id(), member.epoch()))
                        .toList());
    }

    private static List<Result> outcomes(
            List<Change> changes, @Nullable MetadataReply reply, @Nullable Throwable failure) {
        if (reply instanceof MetadataReply.IsrAltered(var results, var _)) {
            return results.stream().map(MetadataIsrController::outcome).toList();
        }
        if (reply instanceof MetadataReply.Rejected(var reason, var message)) {
            LOG.warn("{} changes of in-sync sets were rejected: {} ({})", changes.size(), message, reason);
            return all(changes, new Result.Refused(false));
        }
        LOG.warn("no answer to {} changes of in-sync sets: {}", changes.size(), String.valueOf(failure));
        return all(
                changes,
                failure != null && isCertainlyNotApplied(failure) ? new Result.Refused(false) : new Result.Unknown());
    }

    private static Result outcome(IsrResult result) {
        return switch (result) {
            case IsrResult.Altered(var leaderEpoch, var partitionEpoch) ->
                new Result.Altered(leaderEpoch, partitionEpoch);
            case IsrResult.Refused(var reason) ->
                switch (reason) {
                    case UNKNOWN_PARTITION, NOT_LEADER, STALE_LEADER_EPOCH, STALE_PARTITION_EPOCH ->
                        new Result.Refused(true);
                    case INVALID_IN_SYNC_SET, INELIGIBLE_REPLICA -> new Result.Refused(false);
                };
        };
    }

    private static List<Result> all(List<Change> changes, Result outcome) {
        return changes.stream().map(change -> outcome).toList();
    }
}
