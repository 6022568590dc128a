package io.weirlog.server.explain;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.Imbalance;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.explain.finding.SetupFinding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the brokers that are not set up like the others.
final class SetupCauses {
    private SetupCauses() {}

    static List<SetupFinding> of(MetadataImage image) {
        var underused = Imbalance.of(image)
                .map(found -> new SetupFinding.Underused(found.emptiest(), found.replicas(), found.evenReplicas()));
        return Stream.concat(missingListeners(image), underused.stream()).toList();
    }

    /// Returns the findings that keep clients from the leaders of these partitions.
    static List<SetupFinding> ofLeaders(MetadataImage image, Stream<PartitionImage> partitions) {
        var leaders =
                partitions.flatMap(partition -> partition.leader().stream()).collect(Collectors.toSet());
        return missingListeners(image)
                .filter(finding -> leaders.contains(finding.broker()))
                .toList();
    }

    static Stream<SetupFinding> missingListeners(MetadataImage image) {
        return image.brokers().stream()
                .flatMap(broker -> broker.endpoints().keySet().stream())
                .filter(name -> name.startsWith(ListenerNames.KAFKA))
                .distinct()
                .sorted()
                .flatMap(name -> missing(image, name, ListenerKeys.ofEndpoint(name, "port")));
    }

    private static Stream<SetupFinding> missing(MetadataImage image, String listener, String key) {
        var serving =
                image.brokers().stream().filter(broker -> !broker.fenced()).toList();
        var having = serving.stream()
                .filter(broker -> broker.endpoints().containsKey(listener))
                .map(BrokerImage::id)
                .toList();
        return serving.stream()
                .filter(broker -> !having.isEmpty() && !having.contains(broker.id()))
                .map(broker -> new SetupFinding.ListenerMissing(broker.id(), key, having));
    }
}
