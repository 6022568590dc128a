package io.weirlog.coordinator.group;

import io.weirlog.coordinator.RequestNumber;
import java.util.List;

/// What an event led to. The machine is already in the state after the records, so its caller must see to three
/// things:
///
/// - The records are appended in the order of the outcomes. Those of one part are in one batch: they are there all
///   or none. Parts may be in different ones, of which the later may be lost.
/// - An answer is given once everything that the machine has put out up to and including its outcome, and
///   everything that it was loaded from, is committed in the leader epoch that it was loaded in.
///   That holds for answers without records too: what they show may still be on its way (G2). These besides need to
///   be confirmed ([#needsConfirmation]).
/// - If an append fails, or its outcome is unknown, the machine is given up and another one is loaded from the log.
///
/// @param parts may be empty, and none of them is
/// @param answers to the request, and to heartbeats that were waiting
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
