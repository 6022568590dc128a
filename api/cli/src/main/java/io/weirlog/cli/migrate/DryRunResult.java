package io.weirlog.cli.migrate;

import java.util.List;
import java.util.Optional;

/// The predicted result of migrating a topic, as far as it is known without reading records.
///
/// @param notes what will differ from Kafka, and what must happen before the last run
/// @param problem why the topic cannot be moved as the command stands
public record DryRunResult(TopicPlan plan, List<String> notes, Optional<String> problem) {
    public DryRunResult {
        notes = List.copyOf(notes);
    }
}
