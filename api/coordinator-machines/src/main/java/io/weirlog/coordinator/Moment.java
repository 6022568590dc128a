package io.weirlog.coordinator;

/// The time at which an event happens.
///
/// @param monotonicMillis for timeouts; never jumps, and is meaningless in another process
/// @param wallMillis the time since 1970, for timestamps stored in the log; may jump
public record Moment(long monotonicMillis, long wallMillis) {}
