package io.weirlog.kafka.transaction;

import io.weirlog.coordinator.transaction.TransactionReply;
import java.util.Arrays;

/// Kafka's names for the states of a transactional id.
final class TransactionStates {
    private TransactionStates() {}

    static String name(TransactionReply.State state) {
        return switch (state) {
            case EMPTY -> "Empty";
            case OPEN -> "Ongoing";
            case COMMITTING -> "PrepareCommit";
            case ABORTING -> "PrepareAbort";
            case COMMITTED -> "CompleteCommit";
            case ABORTED -> "CompleteAbort";
        };
    }

    static boolean isKnown(String name) {
        return Arrays.stream(TransactionReply.State.values())
                .map(TransactionStates::name)
                .anyMatch(name::equals);
    }
}
