package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.transaction.KnownPartitions;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionEvent;
import io.weirlog.coordinator.transaction.TransactionMachine;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionResult;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts a [TransactionMachine] to the coordinator runtime: encodes its records and supplies it with producer ids.
final class TransactionMachineAdapter implements CoordinatorMachine<TransactionRequest, TransactionReply> {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionMachineAdapter.class);
    private static final long LOG_INTERVAL_MILLIS = 60_000;

    private final TransactionMachine machine;
    private final Supplier<CompletableFuture<Long>> producerIds;
    /// The pending allocation of the next producer id, if any.
    private @Nullable CompletableFuture<Long> nextId;
    private long quietUntilMillis = Long.MIN_VALUE;

    /// @param producerIds allocates a unique producer id, usually without waiting
    TransactionMachineAdapter(TransactionMachine machine, Supplier<CompletableFuture<Long>> producerIds) {
        this.machine = machine;
        this.producerIds = producerIds;
    }

    /// The partitions in the metadata that this broker has applied.
    private record Followed(MetadataImage image) implements KnownPartitions {
        @Override
        public long metadataIndex() {
            return image.index();
        }

        @Override
        public boolean contains(TopicPartition partition) {
            // Only the coordinator may write to its partition of `__transactions`: a marker there would stop it.
            return image.partition(partition).isPresent()
                    && TransactionsTopic.in(image)
                            .filter(own -> own.id().equals(partition.topicId()))
                            .isEmpty();
        }

        @Override
        public String name(TopicPartition partition) {
            return TransactionProblems.name(partition, image);
        }
    }

    @Override
    public void inherit(ExpiryPause pause) {
        machine.inherit(pause);
    }

    @Override
    public void replay(KeyedRecord record) throws MalformedRecordException {
        machine.replay(TransactionRecordCodec.decode(record.key(), record.value()));
    }

    @Override
    public Decision<TransactionReply> step(CoordinatorEvent<TransactionRequest> event) {
        giveProducerId();
        var decided = machine.step(transactionEvent(event));
        logFullShare(decided, event.now().monotonicMillis());
        return decision(decided);
    }

    /// A step without a spare producer id asks for one, and a proposal may wait for the disk of this node's voter.
    @Override
    public boolean isShort(TransactionRequest request) {
        return !machine.needsProducerId() && machine.isShort(request);
    }

    /// Logs that a user's share is full. Kafka's responses carry no message, so only the log can name that user.
    private void logFullShare(TransactionResult decided, long nowMillis) {
        for (var answer : decided.replies()) {
            if (nowMillis >= quietUntilMillis
                    && answer.reply() instanceof TransactionReply.Refused refused
                    && refused.reason() == TransactionError.SHARE_FULL) {
                LOG.warn("a request about a transaction is refused: {}", refused.message());
                quietUntilMillis = nowMillis + LOG_INTERVAL_MILLIS;
            }
        }
    }

    /// Gives the machine a producer id once one is allocated. Until then, requests that need one get a retriable error.
    private void giveProducerId() {
        if (!machine.needsProducerId()) {
            return;
        }
        var next = nextId == null ? producerIds.get() : nextId;
        nextId = next;
        if (next.isDone()) {
            nextId = null;
            if (!next.isCompletedExceptionally()) {
                machine.giveProducerId(next.join());
            }
        }
    }

    private static TransactionEvent transactionEvent(CoordinatorEvent<TransactionRequest> event) {
        return switch (event) {
            case CoordinatorEvent.Loaded<TransactionRequest>(var now) -> new TransactionEvent.Loaded(now);
            case CoordinatorEvent.TopicsChanged<TransactionRequest>(var now, var image) ->
                new TransactionEvent.TopicsChanged(now, new Followed(image));
            case CoordinatorEvent.Tick<TransactionRequest>(var now) -> new TransactionEvent.Tick(now);
            case CoordinatorEvent.Requested<TransactionRequest>(var now, var number, var request) ->
                new TransactionEvent.Requested(now, number, request);
        };
    }

    private static Decision<TransactionReply> decision(TransactionResult decided) {
        return new Decision<>(
                decided.parts().stream()
                        .map(part -> part.stream()
                                .map(TransactionRecordCodec::encode)
                                .toList())
                        .toList(),
                decided.replies());
    }

    @Override
    public OptionalLong nextTickMillis() {
        return machine.nextTickMillis();
    }

    @Override
    public OptionalLong metadataIndexNeeded() {
        return machine.metadataIndexNeeded();
    }
}
