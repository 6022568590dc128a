package io.weirlog.server.recovery;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.server.Uuids;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Begins a new era of the metadata history (ADR 40) before a newly active controller accepts any other command.
/// Otherwise an older copy of the metadata could continue an era with indexes that nodes have already seen.
///
/// The era is *cold* unless this process has followed the metadata until just now. They may then be a copy, so leader
/// epochs leap (ADR 66). The raise to the floor begins a cold era too, because lower levels may have made no leap.
public final class EraGate implements Submitter {
    private static final long ANSWER_SECONDS_MAX = 3;

    /// After a longer time without an active controller, the other voters may have been replaced by copies.
    private static final long FAILOVER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<QuorumRole> role;
    private final Submitter quorum;
    private final Supplier<MetadataImage> metadata;
    private final Predicate<MetadataImage> knowsThisProcess;
    private OptionalLong followedNanos = OptionalLong.empty();
    private long term;
    private boolean wasBelowFloor;

    private CompletableFuture<Boolean> begun = CompletableFuture.completedFuture(false);

    /// @param quorum submits a command once, through this node's own quorum member
    /// @param knowsThisProcess whether the metadata have the registration of this process, which no copy has
    public EraGate(
            Supplier<QuorumRole> role,
            Submitter quorum,
            Supplier<MetadataImage> metadata,
            Predicate<MetadataImage> knowsThisProcess) {
        this.knowsThisProcess = knowsThisProcess;
        this.role = role;
        this.quorum = quorum;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<Submission> submit(byte[] command) {
        return open().thenCompose(isOpen -> isOpen
                ? quorum.submit(command)
                : CompletableFuture.<Submission>completedFuture(
                        new Submission.NotAppended("this node is not the active controller yet, or no longer")));
    }

    /// Begins the era of this term unless that is done or under way, and completes with whether commands may pass.
    /// Every controller calls this several times a second.
    public synchronized CompletableFuture<Boolean> open() {
        var now = role.get();
        if (now instanceof QuorumRole.Following || (now.equals(new QuorumRole.Active(term)) && begun.getNow(false))) {
            followedNanos = OptionalLong.of(System.nanoTime());
        }
        if (!(now instanceof QuorumRole.Active active)) {
            return CompletableFuture.completedFuture(false);
        }
        var image = metadata.get();
        boolean isRaised = wasBelowFloor && !image.isBelowFloor();
        // A new cluster is below the floor too. It has used no epoch or schema id, so its first ones need no leap.
        wasBelowFloor = image.isBelowFloor() && !image.topics().isEmpty();
        if (isRaised) {
            followedNanos = OptionalLong.empty();
        }
        if (active.term() != term || isRaised || !begun.getNow(true)) {
            term = active.term();
            begun = begin(image, !isFailover(image));
        }
        return begun;
    }

    private boolean isFailover(MetadataImage image) {
        return knowsThisProcess.test(image)
                && followedNanos.isPresent()
                && System.nanoTime() - followedNanos.getAsLong() < FAILOVER_NANOS_MAX;
    }

    private CompletableFuture<Boolean> begin(MetadataImage image, boolean isCold) {
        var command = new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.BeginEra(isCold));
        // A level without eras must still take the registrations and the raise.
        if (FeatureGate.refusal(image.featureLevel(), command).isPresent()) {
            return CompletableFuture.completedFuture(true);
        }
        return quorum.submit(CommandCodec.encode(command))
                .thenApply(outcome -> outcome instanceof Submission.Answered(MetadataReply.Done _))
                .exceptionally(_ -> false)
                .completeOnTimeout(false, ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
