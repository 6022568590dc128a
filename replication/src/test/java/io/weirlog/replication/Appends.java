package io.weirlog.replication;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.wire.Payload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Appends single records, for tests in which the content does not matter.
final class Appends {
    private Appends() {}

    static CompletableFuture<AppendResult> append(ReplicaManager broker, TopicPartition id, int valueBytes, Acks acks) {
        var result = new CompletableFuture<AppendResult>();
        broker.append(
                id, command(valueBytes, acks, System.nanoTime() + TimeUnit.SECONDS.toNanos(20), result::complete));
        return result;
    }

    /// @param answered runs on the thread of the partition's owner
    static AppendCommand command(int valueBytes, Acks acks, long deadlineNanos, Consumer<AppendResult> answered) {
        var batch = new RecordBatchBuilder(Compression.NONE, 128);
        batch.append(System.currentTimeMillis(), null, new byte[valueBytes], List.of());
        return new AppendCommand(Payload.of(batch.build()), 1, acks, Optional.empty(), deadlineNanos, answered);
    }
}
