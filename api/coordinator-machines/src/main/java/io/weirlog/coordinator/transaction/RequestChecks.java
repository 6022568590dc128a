package io.weirlog.coordinator.transaction;

import io.weirlog.common.SafeText;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply.Refused;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.NavigableSet;
import java.util.Optional;

/// Validates client requests before they are processed.
final class RequestChecks {
    private final TransactionConfig config;

    RequestChecks(TransactionConfig config) {
        this.config = config;
    }

    /// Validates the request independently of the transactional id's state.
    Optional<Refused> problem(TransactionRequest request) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case TransactionRequest.Init(var id, var timeoutMillis, var _, var _, var _, var _) ->
                id(id).or(() -> reserved(id)).or(() -> timeout(timeoutMillis));
            case TransactionRequest.Confirm confirm -> id(confirm.id()).or(() -> partitions(confirm.partitions()));
            case TransactionRequest.End end ->
                // A Write must commit through `CommitWrite`, which also stores its result.
                id(end.id()).or(() -> end.outcome() == Outcome.COMMIT ? reserved(end.id()) : Optional.empty());
            case TransactionRequest.BeginWrite begin ->
                timeout(begin.timeoutMillis()).or(() -> partitions(begin.partitions()));
            case TransactionRequest.Describe(var id) -> id(id);
            case TransactionRequest.Abort(var id, var _) -> id(id);
            case TransactionRequest.Delete(var id) -> id(id).or(() -> reserved(id));
            case TransactionRequest.CommitWrite _,
                    TransactionRequest.FindWrite _,
                    TransactionRequest.TakeEndings _,
                    TransactionRequest.MarkersOverdue _,
                    TransactionRequest.MarkersWritten _,
                    TransactionRequest.PauseCommits _,
                    TransactionRequest.Release _,
                    TransactionRequest.ListIds _ -> Optional.empty();
        };
    }

    private static Optional<Refused> id(TransactionalId id) {
        var text = id.value();
        String problem = null;
        if (text.isEmpty()) {
            problem = "a transactional id must not be empty";
        } else if (text.length() > TransactionConfig.ID_CHARS_MAX) {
            problem = "a transactional id has at most %d characters, this one has %d"
                    .formatted(TransactionConfig.ID_CHARS_MAX, text.length());
        } else if (!text.codePoints().allMatch(RequestChecks::isPrintable)) {
            problem = "a transactional id must not contain control characters: " + SafeText.quoted(text);
        }
        return Optional.ofNullable(problem)
                .map(message -> TransactionRefusals.refused(TransactionError.INVALID_ID, message));
    }

    private static boolean isPrintable(int character) {
        return !Character.isISOControl(character) && Character.getType(character) != Character.SURROGATE;
    }

    private static Optional<Refused> reserved(TransactionalId id) {
        return id.isWriter()
                ? Optional.of(TransactionRefusals.refused(
                        TransactionError.INVALID_ID,
                        "transactional ids that begin with '%s' are reserved: choose another"
                                .formatted(TransactionalId.WRITER_PREFIX)))
                : Optional.empty();
    }

    private Optional<Refused> timeout(int millis) {
        return millis >= 1 && millis <= config.timeoutMillisMax()
                ? Optional.empty()
                : Optional.of(TransactionRefusals.refused(
                        TransactionError.INVALID_TIMEOUT,
                        "the transaction timeout must be from 1 to %d ms, not %d"
                                .formatted(config.timeoutMillisMax(), millis)));
    }

    private static Optional<Refused> partitions(NavigableSet<TopicPartition> partitions) {
        return !partitions.isEmpty() && partitions.size() <= TransactionConfig.PARTITIONS_MAX
                ? Optional.empty()
                : Optional.of(TransactionRefusals.invalid("a transaction may include 1 to %d partitions, not %d"
                        .formatted(TransactionConfig.PARTITIONS_MAX, partitions.size())));
    }
}
