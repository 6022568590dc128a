package io.weirlog.metadata;

import io.weirlog.common.BrokerId;

/// The voter that led the quorum before this one, as this one saw it.
///
/// @param silenceMillis the time since its last message, without pauses of this process
/// @param gone whether its connection has closed and its port takes no new one, as after a kill
public record FormerLeader(BrokerId id, long silenceMillis, boolean gone) {}
