package io.weirlog.server.grpc.consume;

import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Lag;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// Sends a Consume stream's client the lag of each partition in which it is behind. A report that needs the disk comes
/// late, so that the stream's records and heartbeats do not wait for it.
///
/// Used on the stream's sequential executor only.
final class LagReports implements AutoCloseable {
    private final PartitionReader reader;
    private final ConsumeStream stream;
    private CompletableFuture<List<OptionalLong>> lookup = CompletableFuture.completedFuture(List.of());
    private boolean closed;

    LagReports(PartitionReader reader, ConsumeStream stream) {
        this.reader = reader;
        this.stream = stream;
    }

    /// Does nothing while the previous report waits for the disk.
    void begin(Collection<Cursor> cursors, long nowMillis) {
        if (!lookup.isDone()) {
            return;
        }
        var behind = cursors.stream().filter(cursor -> reader.lag(cursor) > 0).toList();
        lookup = reader.nextTimesMillis(behind);
        if (lookup.isDone()) {
            send(behind, lookup.join(), nowMillis);
        } else {
            var _ = lookup.thenAccept(times -> stream.execute(() -> send(behind, times, nowMillis)));
        }
    }

    /// The counts are current, and the ages are those at the report's beginning.
    private void send(List<Cursor> cursors, List<OptionalLong> timesMillis, long begunMillis) {
        var lag = Lag.newBuilder();
        for (int i = 0; i < cursors.size(); i++) {
            var cursor = cursors.get(i);
            long records = reader.lag(cursor);
            if (records > 0 && !cursor.removed) {
                var entry = lag.addPartitionsBuilder()
                        .setAssignment(cursor.assignment)
                        .setRecords(records);
                timesMillis
                        .get(i)
                        .ifPresent(time -> entry.setAge(ProtoTimes.duration(Math.max(0, begunMillis - time))));
            }
        }
        if (!closed && lag.getPartitionsCount() > 0) {
            stream.responses().send(ConsumeResponse.newBuilder().setLag(lag).build());
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
