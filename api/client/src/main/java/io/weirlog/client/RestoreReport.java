package io.weirlog.client;

import io.weirlog.v1.RestoreOverview;
import io.weirlog.v1.RestoredTopic;
import java.util.ArrayList;
import java.util.List;

/// The plan or the result of a restore. `backup.proto` describes the fields of its messages.
///
/// @param notes differences from the original
/// @param failures quotas, settings and delayed jobs that could not be restored
public record RestoreReport(
        RestoreOverview overview, List<RestoredTopic> topics, List<String> notes, List<String> failures) {
    public RestoreReport {
        topics = List.copyOf(topics);
        notes = List.copyOf(notes);
        failures = List.copyOf(failures);
    }

    /// Returns all failures, those of topics and partitions included. The restore is complete if there is none.
    public List<String> problems() {
        var problems = new ArrayList<>(failures);
        for (var topic : topics) {
            if (!topic.getFailure().isEmpty()) {
                problems.add("topic " + topic.getName() + ": " + topic.getFailure());
            }
            topic.getPartitionsList().stream()
                    .filter(one -> !one.getDamage().isEmpty())
                    .forEach(one -> problems.add(new PartitionRef(topic.getName(), one.getPartition())
                            + " cannot be read: " + one.getDamage()));
        }
        return problems;
    }
}
