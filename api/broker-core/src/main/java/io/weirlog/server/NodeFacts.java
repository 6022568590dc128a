package io.weirlog.server;

import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeConfig;

/// A node's identity, version and limits. They do not change while the node runs.
public record NodeFacts(String clusterId, BrokerId nodeId, String version, NodeConfig.Limits limits) {}
