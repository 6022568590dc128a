package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.TopicLookup;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Finds the names that rights are given for: requests may have ids in place of them.
public record TopicNaming(TopicLookup topics) {
    /// @param id zero if the request gives the name
    /// @return empty if this broker knows no topic of that id
    public Optional<String> name(Uuid id, String name) {
        return id.equals(Uuid.ZERO_UUID)
                ? Optional.of(name)
                : topics.image().topic(ClusterView.id(id)).map(TopicImage::name);
    }

    /// Waits for topics that this broker may not have heard of yet.
    public CompletableFuture<Void> onceKnown(Collection<Uuid> ids) {
        return topics.onceKnown(
                List.of(),
                ids.stream()
                        .filter(id -> !id.equals(Uuid.ZERO_UUID))
                        .map(ClusterView::id)
                        .toList());
    }

    /// An id that is unknown here goes no further. The handler might know it a moment later, and nobody would have
    /// checked the name.
    public Errors refusal(RequestAuthorizer asker, Operation operation, Uuid id, String name) {
        return name(id, name)
                .map(known -> asker.refusal(operation, ResourceType.TOPIC, known))
                .orElse(Errors.UNKNOWN_TOPIC_ID);
    }
}
