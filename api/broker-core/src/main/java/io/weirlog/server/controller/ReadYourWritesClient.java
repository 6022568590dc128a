package io.weirlog.server.controller;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.server.Uuids;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/// Completes a proposal once this node's image contains it, so the caller's next request here reads its own write.
///
/// It refuses commands above the cluster's feature level ([FeatureGate]), which the active controller may not know.
public final class ReadYourWritesClient implements MetadataClient {
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final MetadataClient client;
    private final IndexWaiters waiters;
    private final IntSupplier featureLevel;

    /// @param featureLevel supplies the cluster's feature level as this node knows it
    public ReadYourWritesClient(MetadataClient client, IndexWaiters waiters, IntSupplier featureLevel) {
        this.client = client;
        this.waiters = waiters;
        this.featureLevel = featureLevel;
    }

    @Override
    public CompletableFuture<MetadataReply> propose(MetadataCommand command) {
        if (refusal(command).isEmpty()) {
            return client.propose(command).thenCompose(this::shown);
        }
        // This node may not have seen a raised level yet. Propose a no-op to catch up, then check again.
        return client.propose(new MetadataCommand.CheckState(Uuids.newRequestId(), Optional.empty()))
                .thenCompose(this::shown)
                .thenCompose(_ -> refusal(command)
                        .<CompletableFuture<MetadataReply>>map(CompletableFuture::completedFuture)
                        .orElseGet(() -> client.propose(command).thenCompose(this::shown)));
    }

    private Optional<MetadataReply> refusal(MetadataCommand command) {
        return FeatureGate.refusal(featureLevel.getAsInt(), command).map(refusal -> refusal);
    }

    private CompletableFuture<MetadataReply> shown(MetadataReply reply) {
        var index = index(reply);
        if (index.isEmpty()) {
            return CompletableFuture.completedFuture(reply);
        }
        var behind = new MetadataUnavailableException(
                "it was applied at metadata index " + index.getAsLong() + ", but this node has not received it within "
                        + WAIT_MAX,
                false,
                null);
        return waiters.reached(index.getAsLong(), WAIT_MAX)
                .thenApply(_ -> reply)
                .exceptionallyCompose(_ -> CompletableFuture.failedFuture(behind));
    }

    private static OptionalLong index(MetadataReply reply) {
        return switch (reply) {
            case MetadataReply.TopicCreated created -> OptionalLong.of(created.index());
            case MetadataReply.TopicDeleted deleted -> OptionalLong.of(deleted.index());
            case MetadataReply.BrokerRegistered registered -> OptionalLong.of(registered.index());
            case MetadataReply.IsrAltered altered -> OptionalLong.of(altered.index());
            case MetadataReply.LeadersElected elected -> OptionalLong.of(elected.index());
            case MetadataReply.Batch batch -> OptionalLong.of(batch.index());
            case MetadataReply.ProducerIdsAllocated allocated -> OptionalLong.of(allocated.index());
            case MetadataReply.Done done -> OptionalLong.of(done.index());
            case MetadataReply.Rejected _ -> OptionalLong.empty();
        };
    }
}
