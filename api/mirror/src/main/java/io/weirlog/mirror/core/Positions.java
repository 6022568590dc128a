package io.weirlog.mirror.core;

import io.weirlog.server.backup.PackedReader;
import io.weirlog.storage.v1.MirrorDelays;
import java.util.List;
import java.util.Optional;

/// How far the source's groups, queues and movers of delayed jobs had come at one time.
///
/// @param commits empty unless both clusters copy transactions whole
public record Positions(List<PackedReader> readers, MirrorDelays delays, Optional<Commits> commits) {
    public Positions(List<PackedReader> readers, MirrorDelays delays) {
        this(readers, delays, Optional.empty());
    }
}
