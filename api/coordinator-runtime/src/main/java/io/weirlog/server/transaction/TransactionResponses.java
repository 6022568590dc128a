package io.weirlog.server.transaction;

import io.weirlog.coordinator.transaction.EndedTransaction;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.group.GroupTopics;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.Leader;
import io.weirlog.v1.TransactionEnder;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;

/// Converts the states of transactional ids into the contract's messages.
final class TransactionResponses {
    private TransactionResponses() {}

    static TransactionSummary summary(TransactionReply.Summary summary, Leader coordinator) {
        var message = TransactionSummary.newBuilder()
                .setTransactionalId(summary.id().value())
                .setState(TransactionState.valueOf(
                        "TRANSACTION_STATE_" + summary.state().name()))
                .setProducerId(summary.producer().id())
                .setProducerEpoch(summary.producer().epoch())
                .setCoordinator(coordinator);
        summary.beganMillis().ifPresent(millis -> message.setBeginTime(ProtoTimes.timestamp(millis)));
        return message.build();
    }

    static DescribeTransactionResponse described(
            TransactionReply.Described described, Leader coordinator, MetadataImage image) {
        var state = described.state();
        var message = DescribeTransactionResponse.newBuilder()
                .setSummary(summary(described.summary(), coordinator))
                .setTimeout(ProtoTimes.duration(state.timeoutMillis()))
                .addAllPartitions(GroupTopics.messages(state.phase().partitions(), image))
                .setUsedTime(ProtoTimes.timestamp(state.usedMillis()));
        state.last().map(TransactionResponses::ender).ifPresent(message::setLastEndedBy);
        described.abortMillis().ifPresent(millis -> message.setAbortedWithin(ProtoTimes.duration(millis)));
        return message.build();
    }

    private static TransactionEnder ender(EndedTransaction end) {
        return switch (end.cause()) {
            case PRODUCER -> TransactionEnder.TRANSACTION_ENDER_PRODUCER;
            case TIMEOUT -> TransactionEnder.TRANSACTION_ENDER_TIMEOUT;
            case TAKEOVER -> TransactionEnder.TRANSACTION_ENDER_TAKEOVER;
            case OPERATOR -> TransactionEnder.TRANSACTION_ENDER_OPERATOR;
        };
    }
}
