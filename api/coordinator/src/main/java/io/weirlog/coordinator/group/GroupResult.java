package io.weirlog.coordinator.group;

import io.weirlog.coordinator.RequestNumber;
import java.util.List;

/// The records and replies that an event produced. The machine has already applied the records, so the caller must keep
/// the rules of [Decision] (G2).
///
/// @param parts the records; each part is non-empty and goes into one batch
/// @param answers the replies to the request and to waiting heartbeats
public record GroupResult(List<List<GroupRecord>> parts, List<Answer> answers) {
    public record Answer(RequestNumber ticket, GroupReply reply) {}

    public GroupResult {
        parts = List.copyOf(parts);
        answers = List.copyOf(answers);
    }

    public List<GroupRecord> records() {
        return parts.stream().flatMap(List::stream).toList();
    }

    /// Whether the answers are to be given only once it is sure that nobody had begun a later leader epoch when
    /// they were made: a coordinator that was deposed without knowing it would tell old offsets, and confirm who is
    /// none any more. A commit of the outcome's own records says the same.
    public boolean needsConfirmation() {
        return parts.isEmpty() && !answers.isEmpty();
    }
}
