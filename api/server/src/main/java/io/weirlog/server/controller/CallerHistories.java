package io.weirlog.server.controller;

import io.weirlog.internal.v1.Caller;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.History;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.server.peer.NodeIdentity;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps running nodes that have followed another history of the metadata away from this one (M5).
///
/// @param newestIndex completes only on the active controller, once a majority has confirmed that it lacks nothing
record CallerHistories(NodeIdentity identity, Supplier<CompletableFuture<Long>> newestIndex, Submitter quorum) {

    /// A caller may be ahead within the era, because a follower can apply an entry before the active controller does.
    boolean knowsEraOf(Caller caller) {
        var relation = identity.relationTo(caller);
        return relation.isPast() || relation == History.Relation.AHEAD;
    }

    /// Passes a heartbeat on, or opens a recovery and stops its broker. Without a majority it does neither.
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
                var open = new HistoryRequest.Open(Optional.of(seen), System.currentTimeMillis());
                var _ = quorum.submit(
                        CommandCodec.encode(new MetadataCommand.AlterHistory(new RequestId(UUID.randomUUID()), open)));
            }
            stop.accept("the controllers' metadata went back: broker " + caller.getFromNodeId()
                    + " has followed another history, up to index " + seen.index()
                    + ". Start it again, and it reports its logs for the recovery (M5)");
        });
    }
}
