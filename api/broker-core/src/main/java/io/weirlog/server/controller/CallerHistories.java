package io.weirlog.server.controller;

import io.weirlog.internal.v1.Caller;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.NodeIdentity;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Rejects running nodes whose metadata history has diverged from this controller's (M5).
///
/// @param newestIndex completes only on the active controller, once a majority has confirmed that it is up to date
record CallerHistories(
        NodeIdentity identity, Supplier<CompletableFuture<Long>> newestIndex, Submitter quorum, InstantSource clock) {

    /// A caller that is ahead is accepted, because a follower can apply an entry before the active controller does.
    boolean knowsEraOf(Caller caller) {
        var relation = identity.relationTo(caller);
        return relation.isPast() || relation == MetadataLineage.Relation.AHEAD;
    }

    /// Answers a proposer whose history is unknown here. A starting broker sends no heartbeats yet, and would repeat
    /// its proposal for ever. So it gets a final refusal, once a majority has confirmed that its history is lost.
    CompletableFuture<Submission> refuse(Caller caller, ByteBuffer command) {
        Submission unknown = new Submission.NotAppended(
                "node " + identity.nodeId() + " does not have the metadata that the proposer has followed");
        if (!isOfStart(command)) {
            return CompletableFuture.completedFuture(unknown);
        }
        return newestIndex
                .get()
                .handle((_, failure) -> failure != null || knowsEraOf(caller)
                        ? unknown
                        : new Submission.Answered(
                                new MetadataReply.Rejected(RejectReason.INVALID_RECOVERY, advice(caller))));
    }

    private static boolean isOfStart(ByteBuffer command) {
        try {
            var decoded = CommandCodec.decode(command);
            return decoded instanceof MetadataCommand.RegisterBroker
                    || decoded instanceof MetadataCommand.AlterHistory
                    || (decoded instanceof MetadataCommand.ElectLeaders election
                            && !election.forks().isEmpty());
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    private static String advice(Caller caller) {
        return "the controllers' metadata went back: broker " + caller.getFromNodeId()
                + " has followed another history, up to index "
                + HistoryPosition.parse(caller.getHistoryPosition())
                        .orElseThrow()
                        .index()
                + ". Start it again, and it reports its logs for the recovery (M5)";
    }

    /// Accepts a heartbeat, or opens a recovery and stops a broker whose history a majority confirms to be lost.
    void admit(Caller caller, Runnable heard, Consumer<String> stop) {
        if (knowsEraOf(caller)) {
            heard.run();
            return;
        }
        var _ = newestIndex.get().thenRun(() -> {
            if (knowsEraOf(caller)) {
                heard.run();
                return;
            }
            // The broker opens the recovery at its next start if this attempt fails.
            var seen = HistoryPosition.parse(caller.getHistoryPosition()).orElseThrow();
            if (seen.origin() == identity.metadata().get().history().origin()) {
                var open = new HistoryRequest.Open(Optional.of(seen), clock.millis());
                var _ = quorum.submit(
                        CommandCodec.encode(new MetadataCommand.AlterHistory(Uuids.newRequestId(), open)));
            }
            stop.accept(advice(caller));
        });
    }
}
