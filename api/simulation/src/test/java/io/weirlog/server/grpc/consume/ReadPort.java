package io.weirlog.server.grpc.consume;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/// The simulator's way into a broker's reads, as a stream or a fetch of a client uses them.
public final class ReadPort {
    private static final int BYTES_MAX = 2_000;

    private final PartitionReads reads;
    private final ReadProblems problems;

    public ReadPort(MetadataFeed feed, ReplicaManager partitions, BrokerId self) {
        this.reads = new PartitionReads(partitions);
        this.problems = new ReadProblems(new TopicLookup(feed, self, CompletableFuture::new, Runnable::run), reads);
    }

    public sealed interface Answer {
        /// Whole batches.
        ///
        /// @param aborted what readers of committed records leave out
        record Batches(ByteBuffer bytes, long baseOffset, long nextOffset, long highWatermark, AbortedBatches aborted)
                implements Answer {}

        /// A read error has ended the connection.
        record Broken() implements Answer {}

        /// @param judgedIn it is told only if this broker still leads in that epoch; empty: in any case
        record Refused(Problem problem, Optional<LeaderEpoch> judgedIn) implements Answer {}
    }

    /// @param lastEpoch of the record before `from`, as the reader knows it
    /// @param fromFollower whether a follower will do
    public Answer read(
            String topic,
            TopicPartition id,
            long from,
            OptionalInt lastEpoch,
            boolean fromFollower,
            IsolationLevel isolation) {
        var epoch = lastEpoch.isPresent()
                ? Optional.of(new LeaderEpoch(lastEpoch.getAsInt()))
                : Optional.<LeaderEpoch>empty();
        var provisional = reads.readNow(new PartitionRead(id, from, epoch, BYTES_MAX, isolation, fromFollower));
        return switch (provisional.outcome()) {
            case PartitionReadResult.Refused(var refusal) ->
                new Answer.Refused(problems.of(topic, id, from, refusal), provisional.in());
            case PartitionReadResult.Data data -> {
                try (var slice = data.slice()) {
                    var bytes = ByteBuffer.allocate(slice.length());
                    slice.copyTo(bytes);
                    yield new Answer.Batches(
                            bytes.flip(),
                            slice.baseOffset().value(),
                            slice.nextOffset().value(),
                            data.toldWatermark().value(),
                            AbortedBatches.ofLog(data.aborted()));
                } catch (IOException e) {
                    yield new Answer.Broken();
                }
            }
        };
    }

    public OffsetResult atTime(TopicPartition id, long millis) {
        return reads.listNow(id, new OffsetQuery.AtTime(millis), IsolationLevel.READ_UNCOMMITTED)
                .outcome();
    }

    /// The end of a partition, as a client is told it.
    ///
    /// @param judgedIn it is told only if this broker still leads in that epoch
    public record Latest(long offset, LeaderEpoch judgedIn) {}

    /// @return empty if this broker cannot tell
    public Optional<Latest> latest(TopicPartition id) {
        var provisional = reads.listNow(id, new OffsetQuery.Latest(), IsolationLevel.READ_UNCOMMITTED);
        return provisional.outcome() instanceof OffsetResult.Found(var offset, var _, var _)
                ? provisional.in().map(epoch -> new Latest(offset.value(), epoch))
                : Optional.empty();
    }
}
