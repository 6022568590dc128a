package io.weirlog.client;

import io.weirlog.common.BrokerId;

/// Offsets that one replica gives up, from `firstOffset` to `lastOffset` inclusive.
public record SkippedRange(BrokerId broker, long firstOffset, long lastOffset) {}
