package io.weirlog.client;

import io.weirlog.common.BrokerId;

/// A broker of the cluster.
///
/// @param address the address for clients, `host:port`
/// @param rack empty text if it has none
/// @param fenced whether the broker is starting, stopping or gone
/// @param draining whether the broker is about to stop, so that its leaderships move away
/// @param ledPartitions the number of partitions that it leads
/// @param replicas the number of replicas that it hosts
/// @param featureLevelMax the highest feature level that it supports
public record BrokerDescription(
        BrokerId id,
        String address,
        String rack,
        boolean fenced,
        boolean draining,
        int ledPartitions,
        int replicas,
        int featureLevelMax) {}
