package io.weirlog.server.peer;

import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.internal.v1.BrokerServiceGrpc.BrokerServiceBlockingStub;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.LogRateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one request to all brokers in service, in parallel.
public final class BrokerFanOut {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerFanOut.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final NodeIdentity identity;
    private final NodeConnections connections;
    private final Executor executor;
    private final Duration answerMax;
    /// Limits the logging of unresponsive brokers, because storage quotas poll each broker once a second.
    private final LogRateLimiter silences = new LogRateLimiter(10, Duration.ofMinutes(1));

    /// @param executor runs blocking calls
    public BrokerFanOut(NodeIdentity identity, NodeConnections connections, Executor executor) {
        this(identity, connections, executor, ANSWER_MAX);
    }

    /// @param answerMax the time after which a broker counts as unresponsive
    BrokerFanOut(NodeIdentity identity, NodeConnections connections, Executor executor, Duration answerMax) {
        this.identity = identity;
        this.connections = connections;
        this.executor = executor;
        this.answerMax = answerMax;
    }

    /// The responses of the brokers.
    ///
    /// @param silent the unfenced brokers that did not respond
    public record Answers<T>(SortedMap<BrokerId, T> given, List<BrokerId> silent) {
        public static <T> Answers<T> none() {
            return new Answers<>(new TreeMap<>(), List.of());
        }

        public Answers {
            given = Collections.unmodifiableSortedMap(given);
            silent = List.copyOf(silent);
        }
    }

    /// Makes the blocking call to one broker. gRPC exceptions propagate.
    @FunctionalInterface
    public interface Question<T> {
        T ask(BrokerServiceBlockingStub service, BrokerId broker);
    }

    /// Queries the unfenced brokers and completes within the timeout, five seconds by default.
    ///
    /// @param whom selects the brokers to query
    /// @param own this broker's answer
    public <T> CompletableFuture<Answers<T>> ask(
            MetadataImage image, Predicate<BrokerId> whom, Supplier<T> own, Question<T> question) {
        return collect(
                image,
                whom,
                broker ->
                        broker.id().equals(identity.nodeId()) ? new Answer.Given<>(own.get()) : call(broker, question));
    }

    /// Queries all selected brokers over the network, including this node, so the caller need not be a broker.
    public <T> CompletableFuture<Answers<T>> ask(MetadataImage image, Predicate<BrokerId> whom, Question<T> question) {
        return collect(image, whom, broker -> call(broker, question));
    }

    private <T> CompletableFuture<Answers<T>> collect(
            MetadataImage image, Predicate<BrokerId> whom, Function<BrokerImage, Answer<T>> asking) {
        var brokers = image.brokers().stream()
                .filter(broker -> !broker.fenced() && whom.test(broker.id()))
                .toList();
        var answers = brokers.stream()
                .map(broker -> CompletableFuture.supplyAsync(() -> asking.apply(broker), executor)
                        .exceptionally(failure -> {
                            LOG.warn("broker {} could not be asked for its status", broker.id(), failure);
                            return new Answer.Silence<>();
                        })
                        // The local answer needs the timeout too, because this broker's disk may hang.
                        .completeOnTimeout(new Answer.Silence<>(), answerMax.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return Futures.all(answers).thenApply(all -> {
            var given = new TreeMap<BrokerId, T>(Comparator.comparingInt(BrokerId::value));
            var silent = new ArrayList<BrokerId>();
            for (int i = 0; i < answers.size(); i++) {
                switch (all.get(i)) {
                    case Answer.Given<T>(var answer) -> given.put(brokers.get(i).id(), answer);
                    case Answer.Silence<T> _ -> silent.add(brokers.get(i).id());
                }
            }
            return new Answers<>(given, silent);
        });
    }

    /// Returns the addresses and last errors of these brokers, for a message about their silence.
    public List<Contact> contacts(MetadataImage image, Collection<BrokerId> brokers) {
        return brokers.stream()
                .flatMap(id -> image.broker(id).map(broker -> broker.endpoints().get(ListenerNames.INTERNAL)).stream()
                        .map(address -> connections.contact(id, address)))
                .toList();
    }

    private sealed interface Answer<T> {
        record Given<T>(T answer) implements Answer<T> {}

        record Silence<T>() implements Answer<T> {}
    }

    private <T> Answer<T> call(BrokerImage broker, Question<T> question) {
        var address = broker.endpoints().get(ListenerNames.INTERNAL);
        if (address == null) {
            return new Answer.Silence<>();
        }
        try {
            return new Answer.Given<>(
                    question.ask(connections.brokerService(broker.id(), address, answerMax), broker.id()));
        } catch (StatusRuntimeException e) {
            if (silences.take(System.nanoTime()).isPresent()) {
                LOG.info("broker {} did not report its status: {}", broker.id(), e.getMessage());
            }
            return new Answer.Silence<>();
        } catch (IllegalStateException e) {
            LOG.debug("this node stops", e);
            return new Answer.Silence<>();
        }
    }
}
