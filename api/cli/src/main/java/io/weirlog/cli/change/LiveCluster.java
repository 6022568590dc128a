package io.weirlog.cli.change;

import io.weirlog.client.Admin;
import io.weirlog.client.DiskDescription;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The facts about a running cluster that decide on a change.
///
/// @param hasActiveController if false, the other facts may be stale
record LiveCluster(
        String clusterId,
        int featureLevel,
        boolean hasActiveController,
        List<Broker> brokers,
        List<Voter> voters,
        List<Partition> partitions) {
    /// @param serving neither fenced nor draining
    /// @param directories the data directories that are not evacuated; 0 if the broker does not answer
    record Broker(int id, boolean serving, int replicas, long directories, int featureLevelMax) {}

    record Voter(int id, String address, boolean inSync) {}

    /// @param replicas without those that a reassignment is still adding
    record Partition(String name, List<Integer> replicas, List<Integer> inSync, int minInSync) {}

    /// Reads only the facts that the change needs, because partitions cost one call for each topic.
    static LiveCluster read(WeirlogClient client, Change change) {
        var cluster = client.admin().describeCluster();
        var quorum = client.controllers().describe();
        var silent = client.controllers().outOfSync();
        var directories = change.directories().stream()
                .flatMap(_ -> client.disks().list().stream())
                .filter(disk -> !disk.evacuating() || disk.replicas() > 0)
                .collect(Collectors.groupingBy(DiskDescription::broker, Collectors.counting()));
        return new LiveCluster(
                cluster.clusterId(),
                cluster.featureLevel(),
                quorum.active().isPresent(),
                cluster.brokers().stream()
                        .map(one -> new Broker(
                                one.id().value(),
                                !one.fenced() && !one.draining(),
                                one.replicas(),
                                directories.getOrDefault(one.id(), 0L),
                                one.featureLevelMax()))
                        .toList(),
                quorum.controllers().stream()
                        .filter(one -> !one.joining())
                        .map(one -> new Voter(one.node().value(), one.address(), !silent.contains(one.node())))
                        .toList(),
                change.restarts().isEmpty() ? List.of() : readPartitions(client.admin()));
    }

    private static List<Partition> readPartitions(Admin admin) {
        var partitions = new ArrayList<Partition>();
        for (var listed : admin.listTopics()) {
            try {
                var topic = admin.describeTopic(listed.name());
                topic.partitions().forEach(one -> partitions.add(partition(topic, one)));
            } catch (WeirlogException e) {
                if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                    throw e;
                }
            }
        }
        return partitions;
    }

    private static Partition partition(TopicDescription topic, PartitionDescription partition) {
        var replicas = partition.replicas().stream()
                .filter(id -> !partition.addingReplicas().contains(id))
                .map(BrokerId::value)
                .toList();
        // A caller who may not see the configs gets the strictest rule.
        int minInSync = topic.configs().stream()
                .filter(config -> config.key().equals("min.insync.replicas"))
                .mapToInt(config -> Integer.parseInt(config.value()))
                .findFirst()
                .orElse(replicas.size());
        return new Partition(
                topic.name() + "-" + partition.partition(),
                replicas,
                partition.inSyncReplicas().stream().map(BrokerId::value).toList(),
                minInSync);
    }
}
