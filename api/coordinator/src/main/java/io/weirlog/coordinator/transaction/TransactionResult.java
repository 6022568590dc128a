package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Decision;
import java.util.List;

/// What an event led to; see [Decision], which holds for these records and replies as well.
public record TransactionResult(List<List<TransactionRecord>> parts, List<Decision.Reply<TransactionReply>> replies) {
    public TransactionResult {
        parts = List.copyOf(parts);
        replies = List.copyOf(replies);
    }

    List<TransactionRecord> records() {
        return parts.stream().flatMap(List::stream).toList();
    }
}
