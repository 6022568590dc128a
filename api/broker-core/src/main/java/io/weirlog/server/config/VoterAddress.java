package io.weirlog.server.config;

import io.weirlog.common.BrokerId;
import java.util.OptionalInt;

/// One entry of `controller.quorum` as it was written.
///
/// @param raftPort absent: this node's own `raft.port`
/// @param internalPort absent: this node's own `internal.port`
public record VoterAddress(BrokerId id, String host, OptionalInt raftPort, OptionalInt internalPort) {}
