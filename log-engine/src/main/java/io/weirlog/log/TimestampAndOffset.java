package io.weirlog.log;

import io.weirlog.common.Offset;

public record TimestampAndOffset(long timestampMillis, Offset offset) {}
