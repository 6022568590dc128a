package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// A controller's registration, from which all nodes learn its addresses. The Raft configuration, not this
/// registration, determines whether it votes.
///
/// @param id the node's id
/// @param incarnation a random id that is generated at each start of the node's process
/// @param endpoints addresses by the listener's name: `internal`, `raft`; in the order of their names
public record ControllerImage(BrokerId id, UUID incarnation, Map<String, Endpoint> endpoints, FeatureRange features) {
    public ControllerImage {
        endpoints = Collections.unmodifiableMap(new TreeMap<>(endpoints));
    }
}
