package io.weirlog.log;

import io.weirlog.common.Offset;

/// The result of a lookup by timestamp.
public record TimestampAndOffset(long timestampMillis, Offset offset) {}
