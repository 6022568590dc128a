package io.weirlog.client;

import java.util.Optional;
import java.util.OptionalLong;

/// @param before the previously committed offset, if any
/// @param after the new committed offset, or the planned one in a dry run
/// @param refused the error, if this partition's offset could not be reset
public record SeekOutcome(
        PartitionRef partition, OptionalLong before, OptionalLong after, Optional<WeirlogException> refused) {}
