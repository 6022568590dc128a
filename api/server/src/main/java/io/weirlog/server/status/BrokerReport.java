package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.ClientTroubles;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.replication.directory.DirectoryAdvice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// What a broker says of itself.
///
/// @param logs of the partitions asked for, those that it keeps and has open
/// @param fullDirectories take no appends because of `disk.reserve`
/// @param failedDirectories are out of service, each with the reason
/// @param loadingGroupPartitions of `__offsets`, whose groups it cannot serve yet
/// @param loadingSince how long ago the first of these began
/// @param directoriesSince since when each of the full and the failed directories has been so, by its text there; not
///     all have to be known
/// @param replicas of the partitions asked for, and of some others that are out of service there, or whose appends are
///     slow
/// @param advice for some of the failed directories
public record BrokerReport(
        BrokerId broker,
        Map<TopicPartition, LogEnd> logs,
        List<String> fullDirectories,
        List<String> failedDirectories,
        int loadingGroupPartitions,
        Duration loadingSince,
        Map<String, Instant> directoriesSince,
        Map<TopicPartition, ReplicaReport> replicas,
        Vitals vitals,
        ClientTroubles clients,
        List<DirectoryAdvice> advice) {
    public BrokerReport {
        advice = List.copyOf(advice);
        logs = Map.copyOf(logs);
        fullDirectories = List.copyOf(fullDirectories);
        failedDirectories = List.copyOf(failedDirectories);
        directoriesSince = Map.copyOf(directoriesSince);
        replicas = Map.copyOf(replicas);
    }
}
