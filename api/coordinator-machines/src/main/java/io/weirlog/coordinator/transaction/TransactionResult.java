package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Decision;
import java.util.List;

/// The records and replies that an event produced. The rules of [Decision] apply to them.
public record TransactionResult(List<List<TransactionRecord>> parts, List<Decision.Reply<TransactionReply>> replies) {
    public TransactionResult {
        parts = List.copyOf(parts);
        replies = List.copyOf(replies);
    }
}
