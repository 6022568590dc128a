package io.weirlog.coordinator;

/// Says which request a reply belongs to. Means something to one machine only.
public record RequestNumber(long value) {}
