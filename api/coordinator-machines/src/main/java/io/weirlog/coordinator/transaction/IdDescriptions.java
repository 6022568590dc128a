package io.weirlog.coordinator.transaction;

import java.util.OptionalLong;

final class IdDescriptions {
    private final TransactionStore store;

    IdDescriptions(TransactionStore store) {
        this.store = store;
    }

    /// @param abortMillis the time left until the open transaction, if any, times out
    TransactionReply describe(TransactionalId id, OptionalLong abortMillis) {
        return store.find(id)
                .<TransactionReply>map(state -> new TransactionReply.Described(summary(id, state), state, abortMillis))
                .orElseGet(() -> TransactionRefusals.unknown(id));
    }

    TransactionReply list(String after, int countMax) {
        return new TransactionReply.Listed(store.ids().tailMap(new TransactionalId(after), false).entrySet().stream()
                .limit(Math.clamp(countMax, 0, TransactionConfig.LISTED_IDS_MAX))
                .map(entry -> summary(entry.getKey(), entry.getValue()))
                .toList());
    }

    private static TransactionReply.Summary summary(TransactionalId id, TransactionState state) {
        var beganMillis = switch (state.phase()) {
            case Phase.Idle _ -> OptionalLong.empty();
            case Phase.Open open -> OptionalLong.of(open.beganMillis());
            case Phase.Ending ending -> OptionalLong.of(ending.beganMillis());
        };
        return new TransactionReply.Summary(id, state.producer(), TransactionReply.State.of(state), beganMillis);
    }
}
