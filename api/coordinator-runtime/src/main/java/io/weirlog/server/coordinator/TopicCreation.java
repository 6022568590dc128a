package io.weirlog.server.coordinator;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.TopicLookup;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Creates the internal topic of one kind of coordinator on first use.
public final class TopicCreation {
    /// How long creation waits for fenced brokers before it goes ahead with fewer replicas.
    private static final long BROKERS_WAIT_MILLIS = 2_000;

    private final CoordinatorTopic topic;
    private final TopicLookup topics;
    private final MetadataClient metadata;
    private final Consumer<TopicImage> awaitOpen;
    private final Executor executor;
    /// When creation was first rejected. It is kept across attempts, so that a client's short retries add up.
    private final AtomicReference<OptionalLong> unmadeSinceNanos = new AtomicReference<>(OptionalLong.empty());

    /// @param awaitOpen returns once a new topic can be written to
    /// @param executor runs tasks that may block
    public TopicCreation(
            CoordinatorTopic topic,
            TopicLookup topics,
            MetadataClient metadata,
            Consumer<TopicImage> awaitOpen,
            Executor executor) {
        this.topic = topic;
        this.topics = topics;
        this.metadata = metadata;
        this.awaitOpen = awaitOpen;
        this.executor = executor;
    }

    /// Makes one attempt. Completes empty if the topic is usable, otherwise with the reason why it is not yet. Fails
    /// like [MetadataClient#propose].
    public CompletableFuture<Optional<String>> attempt() {
        return metadata.propose(topic.creation(topics.image(), hasWaitedForBrokers()))
                .thenApplyAsync(this::obstacle, executor);
    }

    private Optional<String> obstacle(MetadataReply reply) {
        if (reply instanceof MetadataReply.Rejected(var reason, var message)
                && reason != RejectReason.TOPIC_ALREADY_EXISTS) {
            unmadeSinceNanos.compareAndSet(OptionalLong.empty(), OptionalLong.of(System.nanoTime()));
            return Optional.of(message);
        }
        var made = topic.in(topics.image());
        made.ifPresent(awaitOpen);
        return made.isPresent()
                ? Optional.empty()
                : Optional.of("another broker created it, and this one does not know it yet");
    }

    /// The wait lets a broker that is only restarting still get its replica.
    private boolean hasWaitedForBrokers() {
        var since = unmadeSinceNanos.get();
        return since.isPresent()
                && System.nanoTime() - since.getAsLong() > TimeUnit.MILLISECONDS.toNanos(BROKERS_WAIT_MILLIS);
    }
}
