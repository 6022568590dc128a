package io.weirlog.server.transaction;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.TopicImage;
import io.weirlog.metadata.core.MetadataCommand;
import io.weirlog.metadata.core.RequestId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicRef;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a `__transactions` that an older version made the configs of a new one. An operator's values stay.
final class TopicUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(TopicUpgrade.class);
    private static final String FORMER_SEGMENT_BYTES = Integer.toString(32 << 20);

    private final MetadataClient metadata;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    TopicUpgrade(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /// Tries once, without waiting. Thread-safe.
    void attempt(TopicImage topic) {
        if (topic.configs().containsKey(TopicConfigs.DELETE_RETENTION_MS) || !inFlight.compareAndSet(false, true)) {
            return;
        }
        var configs = new TreeMap<>(TransactionsTopic.TOPIC.configs());
        if (FORMER_SEGMENT_BYTES.equals(topic.configs().get(TopicConfigs.SEGMENT_BYTES))) {
            configs.put(TopicConfigs.SEGMENT_BYTES, Integer.toString(TransactionsTopic.TOPIC.segmentBytes()));
        }
        var command = new MetadataCommand.AlterTopicConfigs(
                new RequestId(UUID.randomUUID()), new TopicRef.ById(topic.id()), configs, Set.of());
        var _ = metadata.propose(command).whenComplete((_, failure) -> {
            inFlight.set(false);
            if (failure != null) {
                LOG.debug("the configs of {} cannot be changed yet", topic.name(), failure);
            }
        });
    }
}
