package io.weirlog.coordinator;

/// Matches a reply to its request. It is valid only within one machine.
public record RequestNumber(long value) {}
