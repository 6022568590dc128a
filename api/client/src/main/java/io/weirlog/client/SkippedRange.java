package io.weirlog.client;

import io.weirlog.common.BrokerId;

/// A range of damaged records that one replica drops, from `firstOffset` to `lastOffset` inclusive.
public record SkippedRange(BrokerId broker, long firstOffset, long lastOffset) {}
