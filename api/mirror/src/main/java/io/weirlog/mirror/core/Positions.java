package io.weirlog.mirror.core;

import io.weirlog.server.backup.PackedReader;
import io.weirlog.storage.v1.MirrorDelays;
import java.util.List;

/// How far the source's groups, queues and movers of delayed jobs had come at one time.
public record Positions(List<PackedReader> readers, MirrorDelays delays) {}
