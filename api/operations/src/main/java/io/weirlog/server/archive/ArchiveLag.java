package io.weirlog.server.archive;

import io.weirlog.common.TopicPartition;
import java.util.Optional;

/// The committed records of a partition that are not in the archive yet. An open transaction holds back all later ones.
///
/// @param bytes an estimate
/// @param behindMillis how long the oldest of these records has waited, as far as this leader knows
/// @param failure the error of the last upload, until one succeeds
public record ArchiveLag(
        TopicPartition partition, long records, long bytes, long behindMillis, Optional<String> failure) {}
