package io.weirlog.server.config;

/// The granularity at which `/metrics` reports the lag of groups.
public enum LagDetail {
    OFF,
    GROUP,
    TOPIC,
    PARTITION
}
