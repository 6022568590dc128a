package io.weirlog.server.recovery;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.Uuids;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Begins a new era of the metadata history (ADR 40) before a newly active controller accepts any other command.
/// Otherwise an older copy of the metadata could continue an era with indexes that nodes have already seen.
public final class EraGate implements Submitter {
    private static final long ANSWER_SECONDS_MAX = 3;

    private final Supplier<QuorumRole> role;
    private final Submitter quorum;
    private final Supplier<MetadataImage> metadata;
    private long term;
    private CompletableFuture<Boolean> begun = CompletableFuture.completedFuture(false);

    /// @param quorum submits a command once, through this node's own quorum member
    public EraGate(Supplier<QuorumRole> role, Submitter quorum, Supplier<MetadataImage> metadata) {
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
    public synchronized CompletableFuture<Boolean> open() {
        if (!(role.get() instanceof QuorumRole.Active active)) {
            return CompletableFuture.completedFuture(false);
        }
        if (active.term() != term || !begun.getNow(true)) {
            term = active.term();
            // If the feature level is too low for eras, the command that raises it begins this term's era.
            begun = Feature.HISTORY.isIn(metadata.get().featureLevel())
                    ? begin()
                    : CompletableFuture.completedFuture(true);
        }
        return begun;
    }

    private CompletableFuture<Boolean> begin() {
        var command = new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.BeginEra());
        return quorum.submit(CommandCodec.encode(command))
                .thenApply(outcome -> outcome instanceof Submission.Answered(MetadataReply.Done _))
                .exceptionally(_ -> false)
                .completeOnTimeout(false, ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
