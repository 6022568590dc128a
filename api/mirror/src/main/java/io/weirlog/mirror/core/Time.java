package io.weirlog.mirror.core;

/// @param millis a monotonic time, for timers
/// @param wallMillis milliseconds since 1970, for what is stored
public record Time(long millis, long wallMillis) {}
