package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;

/// The end offset of the log's largest leader epoch that is not after the requested one (KIP-101, KIP-279).
public record EpochEnd(LeaderEpoch epoch, Offset endOffset) {}
