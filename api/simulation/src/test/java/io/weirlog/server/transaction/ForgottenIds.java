package io.weirlog.server.transaction;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.coordinator.transaction.TransactionRecord;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.wire.Payload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Spares tests the 7 days after which a transactional id is forgotten.
public final class ForgottenIds {
    private ForgottenIds() {}

    /// Appends the record that the id's coordinator would. It takes effect when that broker starts again.
    public static void forget(VirtualNode coordinator, String id) {
        var removed = TransactionRecordCodec.encode(new TransactionRecord.IdRemoved(new TransactionalId(id)));
        var batch = new RecordBatchBuilder(Compression.NONE, 128);
        batch.append(System.currentTimeMillis(), removed.key().toByteArray(), null, List.of());
        var topic = TransactionsTopic.in(coordinator.image()).orElseThrow();
        var result = new CompletableFuture<AppendResult>();
        var _ = coordinator.inside(broker -> {
            var deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            var command = new AppendCommand(
                    Payload.of(batch.build()), 1, Acks.ALL, Optional.empty(), deadlineNanos, result::complete);
            broker.partitions().append(CoordinatorTopic.partitionOf(id, topic), command);
            return command;
        });
        assertInstanceOf(AppendResult.Appended.class, result.join());
    }
}
