package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.CreateTopicRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates missing topics when clients look them up to use them (`auto.create.topics.enable`).
final class AutoTopicCreation {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTopicCreation.class);
    /// After this time the response reports an unknown topic, and the client retries.
    private static final int WAIT_MILLIS_MAX = 10_000;
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final ServedBroker broker;
    private final LogRateLimiter budget = new LogRateLimiter(1, QUIET);
    /// The topics being created. The clients of an application start together, and share one attempt.
    private final Map<String, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    AutoTopicCreation(ServedBroker broker) {
        this.broker = broker;
    }

    /// Returns once each missing topic exists, or its creation has failed.
    void createMissing(MetadataRequestData request, RequestContext context) {
        if (request.allowAutoTopicCreation() && request.topics() != null) {
            var missing = request.topics().stream()
                    .flatMap(topic -> Optional.ofNullable(topic.name()).stream())
                    .filter(this::isMissing)
                    .distinct()
                    .toList();
            var _ = AdminCalls.each(missing, name -> name, name -> make(name, context), (_, _) -> false);
        }
    }

    private boolean isMissing(String name) {
        return broker.topics().image().topic(name).isEmpty()
                && TopicNames.problem(name).isEmpty()
                // Kafka's internal topics would stay empty, because the cluster keeps groups and transactions
                // elsewhere.
                && !Topic.isInternal(name)
                && !InternalTopics.isReadOnly(name);
    }

    /// Returns once the topic exists or the attempt has failed.
    private boolean make(String name, RequestContext context) {
        var making = new CompletableFuture<Boolean>();
        var earlier = inFlight.putIfAbsent(name, making);
        if (earlier != null) {
            return earlier.join();
        }
        try {
            making.complete(create(name, context));
        } finally {
            inFlight.remove(name);
            making.complete(false);
        }
        return making.join();
    }

    private boolean create(String name, RequestContext context) {
        var request = CreateTopicRequest.newBuilder().setName(name).build();
        try {
            AdminCalls.of(broker, context, WAIT_MILLIS_MAX).ask(service -> service.createTopic(request));
            LOG.info("topic {} was created because {} looked for it", name, context.client());
            return true;
        } catch (TopicExistsException e) {
            return true; // Another broker has created the topic concurrently.
        } catch (ApiException e) {
            budget.take(System.nanoTime())
                    .ifPresent(leftOut -> LOG.warn(
                            "topic {}, which {} looked for, could not be created: {}; {} more such failures were"
                                    + " not logged",
                            name,
                            context.client(),
                            e.getMessage(),
                            leftOut));
            return false;
        }
    }
}
