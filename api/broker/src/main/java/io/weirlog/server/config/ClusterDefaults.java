package io.weirlog.server.config;

/// The values of `cluster.defaults`.
public enum ClusterDefaults {
    COMPATIBLE,
    SAFE
}
