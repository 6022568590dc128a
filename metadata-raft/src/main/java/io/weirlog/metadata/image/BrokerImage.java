package io.weirlog.metadata.image;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// A registered broker.
///
/// @param epoch the log index of the registration, so a later incarnation of the broker has a higher epoch (R10)
/// @param endpoints addresses by the listener's name: `client`, `internal`, `raft`; in the order of their names
/// @param fenced a fenced broker is known but leads nothing and is given no replicas
/// @param draining whether the broker is in controlled shutdown: it hands over leaderships where possible and gets no
///     new ones
/// @param incarnation a random id that is generated at each start of the broker's process
/// @param directories the ids of the folders that it keeps its logs in, in the order of the ids
/// @param features the feature levels that the broker supports
/// @param bootId identifies the page cache that holds the broker's unsynced writes. It changes after a reboot or a
///     failed sync; empty if unknown
public record BrokerImage(
        BrokerId id,
        BrokerEpoch epoch,
        Optional<String> rack,
        Map<String, Endpoint> endpoints,
        boolean fenced,
        boolean draining,
        UUID incarnation,
        List<UUID> directories,
        FeatureRange features,
        Optional<UUID> bootId,
        Cordon cordon) {
    public BrokerImage {
        directories = directories.stream().sorted().toList();
        endpoints = Collections.unmodifiableMap(new TreeMap<>(endpoints));
    }

    /// Returns whether the broker gets no new replicas, because it or all its data directories are cordoned.
    public boolean isCordoned() {
        return cordon.broker()
                || (!directories.isEmpty() && cordon.directories().containsAll(directories));
    }

    /// Returns whether the broker runs and hands over its leaderships. A stopped broker keeps the flag `draining`.
    public boolean isDrainingInService() {
        return draining && !fenced;
    }

    public BrokerImage with(Cordon changed) {
        return new BrokerImage(
                id, epoch, rack, endpoints, fenced, draining, incarnation, directories, features, bootId, changed);
    }

    /// Returns a copy with the given fenced and draining flags.
    public BrokerImage with(boolean nowFenced, boolean nowDraining) {
        return new BrokerImage(
                id, epoch, rack, endpoints, nowFenced, nowDraining, incarnation, directories, features, bootId, cordon);
    }
}
