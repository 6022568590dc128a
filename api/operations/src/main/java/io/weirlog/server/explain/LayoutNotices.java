package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.security.OpenListener;
import io.weirlog.server.status.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reports defaults that make a replicated cluster less safe than it looks. They may be intended, so they are notices.
public final class LayoutNotices {
    static final String MORE_COPIES = ". Run `weirlog topic alter NAME --replication-factor 3`";

    private LayoutNotices() {}

    /// @param seesTopic whether the caller may see a topic and its configs
    public static List<String> of(MetadataImage image, Predicate<String> seesTopic) {
        var notices = new ArrayList<String>();
        var topics = image.topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()))
                .filter(topic -> topic.replicationFactor() >= 3
                        && image.minInSync(topic, topic.partitions().getFirst()) < 2)
                .map(TopicImage::name)
                .filter(seesTopic)
                .toList();
        if (!topics.isEmpty()) {
            notices.add("these topics have min.insync.replicas=1, so acks=all can mean one copy: "
                    + FindingTexts.names(topics) + ". Run `weirlog topic alter NAME -c min.insync.replicas=2`");
        }
        var single = image.topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()) && topic.replicationFactor() == 1)
                .filter(topic -> !topic.configs().containsKey(TopicConfigs.REPLICAS_GROW))
                .map(TopicImage::name)
                .filter(seesTopic)
                .toList();
        if (!single.isEmpty() && image.brokers().size() >= 3) {
            notices.add("these topics have one copy: " + FindingTexts.names(single) + MORE_COPIES);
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

    /// Names the topics whose first compaction waits, while that change can still be taken back.
    public static List<String> ofCompactions(MetadataImage image, Predicate<String> seesTopic) {
        var topics = image.trash().live().keySet().stream()
                .flatMap(id -> image.topic(id).stream())
                .filter(topic -> TrashRules.awaitsCompaction(image.state(), topic))
                .map(TopicImage::name)
                .filter(seesTopic)
                .sorted()
                .toList();
        return topics.isEmpty()
                ? List.of()
                : List.of("the first compaction of these topics waits for trash.keep.ms: " + FindingTexts.names(topics)
                        + ". Run `weirlog topic alter NAME -c cleanup.policy=delete` if it was a mistake, or"
                        + " `weirlog trash empty NAME --yes` to let it begin");
    }

    /// Reports a feature level that could be raised. An operator may keep it for a while, to be able to go back.
    public static List<String> ofFeatureLevel(MetadataImage image) {
        return image.featureLevelMax() <= image.featureLevel()
                ? List.of()
                : List.of(("the cluster works at feature level %s, although all nodes support %s, so newer features and"
                                + " protections are off. `weirlog cluster upgrade --dry-run` lists them. Run"
                                + " `weirlog cluster upgrade` once you need no way back to the older version")
                        .formatted(image.featureLevel(), image.featureLevelMax()));
    }

    /// Names the nodes whose clocks are far from those of most nodes, or from the first node's if there is no majority.
    public static List<String> ofClocks(Map<BrokerId, NodeReport> nodes) {
        var offsets = new TreeMap<BrokerId, Long>();
        nodes.forEach((node, report) -> report.clockOffsetMillis().ifPresent(millis -> offsets.put(node, millis)));
        var majority = ClusterClock.majority(offsets.values());
        var notices = new ArrayList<String>();
        offsets.forEach((node, millis) -> {
            long base = majority.orElse(offsets.firstEntry().getValue());
            if (!ClusterClock.agree(millis, base)) {
                notices.add("the clock of node %s is %s %s that of %s: set the wrong clock, and check its NTP"
                        .formatted(
                                node,
                                FindingTexts.time(Duration.ofSeconds(Math.round(Math.abs(millis - base) / 1000.0))),
                                millis > base ? "ahead of" : "behind",
                                majority.isPresent() ? "most nodes" : "node " + offsets.firstKey()));
            }
        });
        return notices;
    }

    /// Names the Kafka listeners of all brokers that have no logins, or let another authority name any user.
    public static List<String> ofListeners(Snapshot snapshot) {
        return Stream.concat(
                        merged(snapshot, NodeReport::openListeners, OpenListener::notice),
                        merged(
                                snapshot,
                                node -> node.facts().getUnrestrictedListenersList(),
                                LayoutNotices::unrestricted))
                .toList();
    }

    private static String unrestricted(String listener, String brokers) {
        return "the listener " + listener + " of " + brokers + " has its own tls.ca, which can name the same users as"
                + " the cluster's authority, super users included: set "
                + ListenerKeys.ofEndpoint(listener, "certificate.rules");
    }

    /// Returns one notice for each listener, which names all brokers that report it.
    private static <T> Stream<String> merged(
            Snapshot snapshot, Function<NodeReport, List<T>> listeners, BiFunction<T, String, String> notice) {
        var brokers = new LinkedHashMap<T, List<BrokerId>>();
        new TreeMap<>(snapshot.nodes()).forEach((node, report) -> {
            for (var listener : listeners.apply(report)) {
                brokers.computeIfAbsent(listener, _ -> new ArrayList<>()).add(node);
            }
        });
        return brokers.entrySet().stream().map(one -> notice.apply(one.getKey(), FindingTexts.brokers(one.getValue())));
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
