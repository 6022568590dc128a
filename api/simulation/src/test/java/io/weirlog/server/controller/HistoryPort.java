package io.weirlog.server.controller;

import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.server.peer.NodeIdentity;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/// The simulator's way into [CallerHistories].
public final class HistoryPort {
    private final NodeIdentity controller;
    private final CallerHistories histories;

    public HistoryPort(NodeIdentity controller, Submitter quorum) {
        this.controller = controller;
        this.histories = new CallerHistories(
                controller,
                () -> CompletableFuture.completedFuture(
                        controller.metadata().get().index()),
                quorum,
                InstantSource.system());
    }

    public boolean takesProposalsOf(NodeIdentity broker) {
        return histories.knowsEraOf(broker.callerTo(controller.nodeId()));
    }

    public Submission refuse(NodeIdentity broker, MetadataCommand command) {
        return histories
                .refuse(broker.callerTo(controller.nodeId()), ByteBuffer.wrap(CommandCodec.encode(command)))
                .join();
    }

    public void heartbeat(NodeIdentity broker, Runnable heard, Runnable stop) {
        histories.admit(broker.callerTo(controller.nodeId()), heard, _ -> stop.run());
    }
}
