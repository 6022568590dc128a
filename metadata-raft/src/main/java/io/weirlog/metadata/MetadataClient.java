package io.weirlog.metadata;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import java.util.concurrent.CompletableFuture;

/// Proposes commands to the metadata quorum.
public interface MetadataClient {
    /// Completes with the state machine's reply once the command is committed and applied. A rejection is a normal
    /// reply.
    ///
    /// Fails only with [MetadataUnavailableException]. If the outcome is unknown, retry with the same request id: a
    /// duplicate gets the original reply and is not applied twice.
    CompletableFuture<MetadataReply> propose(MetadataCommand command);
}
