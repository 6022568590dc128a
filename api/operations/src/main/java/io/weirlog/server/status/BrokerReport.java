package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.BrokerVitals;
import io.weirlog.internal.v1.ClientTroubles;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.replication.directory.DirectoryAdvice;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A broker's report on its own state.
///
/// @param logs the logs of the requested partitions that the broker hosts and has open
/// @param fullDirectories the directories that take no appends because of `disk.reserve`
/// @param failedDirectories the directories that are out of service, each with the reason
/// @param loadingGroupPartitions the number of `__offsets` partitions whose groups the broker cannot serve yet
/// @param loadingSince how long ago the first of these partitions began to load
/// @param directoriesSince when each directory became full or failed, keyed by its text in those lists; some may be
///     missing
/// @param replicas the states of the partitions asked for, and of some others that are out of service there, or whose
///     appends are slow
/// @param advice the remedies for some of the failed directories
public record BrokerReport(
        BrokerId broker,
        Map<TopicPartition, LogEnd> logs,
        List<String> fullDirectories,
        List<FailedDirectory> failedDirectories,
        int loadingGroupPartitions,
        Duration loadingSince,
        Map<String, Instant> directoriesSince,
        Map<TopicPartition, ReplicaReport> replicas,
        BrokerVitals vitals,
        ClientTroubles clients,
        List<DirectoryAdvice> advice) {
    public BrokerReport {
        advice = List.copyOf(advice);
        logs = Collections.unmodifiableMap(new HashMap<>(logs)); // Not `Map.copyOf`: see `TopicPartition`.
        fullDirectories = List.copyOf(fullDirectories);
        failedDirectories = List.copyOf(failedDirectories);
        directoriesSince = Map.copyOf(directoriesSince);
        replicas = Collections.unmodifiableMap(new HashMap<>(replicas));
    }
}
