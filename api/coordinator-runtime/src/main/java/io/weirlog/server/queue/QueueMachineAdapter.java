package io.weirlog.server.queue;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.QueueMachine;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.FollowedTopics;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Runs a [QueueMachine] in a coordinator: encodes its records, and sends its demands to the partitions' leaders.
final class QueueMachineAdapter implements CoordinatorMachine<QueueRequest, QueueReply> {
    private final QueueMachine machine;
    private final FollowedTopics topics;
    private final BiFunction<Demand, Topics, CompletableFuture<Offer>> leaders;
    private final OfferWindow window;
    /// The coordinator's inbox, available once it has loaded. Offers wait for it, because a loading coordinator refuses
    /// requests.
    private final CompletableFuture<Consumer<QueueRequest>> coordinator = new CompletableFuture<>();

    private Topics followed = Topics.NONE;

    QueueMachineAdapter(
            QueueMachine machine,
            FollowedTopics topics,
            BiFunction<Demand, Topics, CompletableFuture<Offer>> leaders,
            OfferWindow window) {
        this.machine = machine;
        this.topics = topics;
        this.leaders = leaders;
        this.window = window;
    }

    @Override
    public void replay(KeyedRecord record) throws MalformedRecordException {
        machine.replay(QueueRecordCodec.decode(record.key(), record.value()));
    }

    @Override
    public boolean lagsBehind(MetadataImage image, QueueRequest request) {
        return QueueKind.positioned(request).anyMatch(partition -> FollowedTopics.misses(followed, image, partition));
    }

    @Override
    public void began(Consumer<QueueRequest> inbox) {
        coordinator.complete(inbox);
    }

    @Override
    public Decision<QueueReply> step(CoordinatorEvent<QueueRequest> event) {
        if (event instanceof CoordinatorEvent.Requested<QueueRequest>(var _, var _, QueueRequest.Offered offered)) {
            window.release(offered.demand());
        }
        machine.follow(topics.site());
        var result = machine.step(queueEvent(event));
        for (var demand : result.demands()) {
            var _ = leaders.apply(window.admit(demand), followed)
                    .thenAcceptBoth(
                            coordinator, (offer, inbox) -> inbox.accept(new QueueRequest.Offered(demand, offer)));
        }
        return new Decision<>(
                result.parts().stream()
                        .map(part -> part.stream().map(QueueRecordCodec::encode).toList())
                        .toList(),
                result.replies());
    }

    private QueueEvent queueEvent(CoordinatorEvent<QueueRequest> event) {
        var now = event.now();
        return switch (event) {
            case CoordinatorEvent.Loaded<QueueRequest> _ -> new QueueEvent.Loaded(now);
            case CoordinatorEvent.TopicsChanged<QueueRequest> _ -> {
                followed = topics.get();
                machine.keepsProgress(Feature.QUEUE_PROGRESS.isIn(topics.image().featureLevel()));
                yield new QueueEvent.TopicsChanged(now, followed);
            }
            case CoordinatorEvent.Tick<QueueRequest> _ -> new QueueEvent.Tick(now);
            case CoordinatorEvent.Requested<QueueRequest>(var _, var number, var request) ->
                new QueueEvent.Requested(now, number, request);
        };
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
