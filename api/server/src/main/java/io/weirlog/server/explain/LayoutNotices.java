package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.security.OpenListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reports defaults that make a replicated cluster less safe than it looks. They may be intended, so they are notices.
public final class LayoutNotices {
    private LayoutNotices() {}

    /// @param seesTopic whether the caller may see a topic and its configs
    public static List<String> of(MetadataImage image, Predicate<String> seesTopic) {
        var notices = new ArrayList<String>();
        var topics = image.topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name(), image.featureLevel()))
                .filter(topic -> topic.replicationFactor() >= 3
                        && image.minInSync(topic, topic.partitions().getFirst()) < 2)
                .map(TopicImage::name)
                .filter(seesTopic)
                .toList();
        if (!topics.isEmpty()) {
            notices.add("these topics have min.insync.replicas=1, so acks=all can mean one copy: "
                    + FindingTexts.names(topics) + ". Run `weirlog topic alter NAME -c min.insync.replicas=2`");
        }
        var brokers = image.brokers().stream()
                .filter(broker -> broker.rack().isEmpty())
                .map(BrokerImage::id)
                .toList();
        if (!brokers.isEmpty() && hasSeveralHosts(image)) {
            notices.add("these brokers have no rack, so the replicas of a partition can share a zone: "
                    + FindingTexts.names(brokers) + ". Set broker.rack, or rack.lookup.enabled in the chart");
        }
        image.brokers().forEach(broker -> notices.addAll(AdvertisedHosts.warnings(broker.id(), broker.endpoints())));
        return notices;
    }

    /// Names the Kafka listeners without logins of all brokers.
    public static List<String> ofListeners(Snapshot snapshot) {
        var brokers = new LinkedHashMap<OpenListener, List<BrokerId>>();
        new TreeMap<>(snapshot.nodes()).forEach((node, report) -> {
            for (var open : report.openListeners()) {
                brokers.computeIfAbsent(open, _ -> new ArrayList<>()).add(node);
            }
        });
        return brokers.entrySet().stream()
                .map(one -> one.getKey().notice(FindingTexts.brokers(one.getValue())))
                .toList();
    }

    /// Racks do not help a cluster on one machine.
    private static boolean hasSeveralHosts(MetadataImage image) {
        return image.brokers().stream()
                        .map(broker -> broker.endpoints().values().stream()
                                .map(Endpoint::host)
                                .collect(Collectors.toSet()))
                        .distinct()
                        .count()
                > 1;
    }
}
