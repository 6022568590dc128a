package io.weirlog.cli.migrate;

import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;

/// The options of a migration.
///
/// @param topics selects topics by name
/// @param groups selects groups by name
/// @param skippedGroups selects groups that are not moved, and keep no topic closed
/// @param skipsHiddenGroups whether groups that the user may not see count as skipped
/// @param replicationFactor of new topics; empty: the cluster's default
/// @param configs configs of the copies, which take precedence over Kafka's
/// @param compares whether copies are read back and compared with the originals
/// @param finishes whether this is the last run: groups are moved, and topics opened to writers
public record MigrationOptions(
        Predicate<String> topics,
        Predicate<String> groups,
        Predicate<String> skippedGroups,
        boolean skipsHiddenGroups,
        OptionalInt replicationFactor,
        Map<String, String> configs,
        boolean compares,
        boolean finishes) {
    public MigrationOptions {
        configs = Map.copyOf(configs);
    }
}
