package io.weirlog.coordinator.group;

import io.weirlog.coordinator.RequestNumber;
import java.util.List;

/// The records and replies that an event produced. The machine has already applied the records, so the caller must keep
/// the rules of [Decision] (G2).
///
/// @param parts the records; each part is non-empty and goes into one batch
/// @param answers the replies to the request and to waiting heartbeats
public record GroupResult(List<List<GroupRecord>> parts, List<Answer> answers) {
    public record Answer(RequestNumber requestNumber, GroupReply reply) {}

    public GroupResult {
        parts = List.copyOf(parts);
        answers = List.copyOf(answers);
    }

    public List<GroupRecord> records() {
        return parts.stream().flatMap(List::stream).toList();
    }
}
