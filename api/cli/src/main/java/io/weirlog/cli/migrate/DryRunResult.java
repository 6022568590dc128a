package io.weirlog.cli.migrate;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The predicted result of migrating a topic, as far as it is known without reading records.
///
/// @param notes what will differ from Kafka, and what must happen before the last run
/// @param problem why the topic cannot be moved as the command stands
/// @param diskBytes an estimate of the disk space that all replicas still need
public record DryRunResult(TopicPlan plan, List<String> notes, Optional<String> problem, OptionalLong diskBytes) {
    public DryRunResult {
        notes = List.copyOf(notes);
    }
}
