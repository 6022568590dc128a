package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.storage.v1.MirrorCommits;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// One instant of the source at which each transaction had all its commit markers, or none (ADR 181).
///
/// @param topics by their [#name]
/// @param readers the groups and queues that take part in transactions. They replace those that were read before
public record Commits(Map<String, MirrorCommits> topics, List<PackedReader> readers) {
    /// Returns the name of a source's topic among the state's entries.
    public static String name(ByteString topicId) {
        return HexFormat.of().formatHex(topicId.toByteArray());
    }
}
