package io.weirlog.replication.scrub;

import io.weirlog.common.Offset;
import io.weirlog.log.LogScrub;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The scrub of one replica, up to where its log ends at the first step. It continues if the log is opened anew.
final class ReplicaScrub {
    /// The maximum number of waits, of 100 ms each, for a replica that is opening or changing its role.
    private static final int WAITS_MAX = 300;

    private final PartitionHost host;
    private final Optional<Offset> end;
    private Offset position;
    private @Nullable LogScrub scrub;
    private int waits;

    sealed interface Result {
        record Read(LogScrub.Step step) implements Result {}

        /// The log cannot be read yet.
        record Waits() implements Result {}

        /// @param isWhole false if the replica is out of service or gone
        record Ended(boolean isWhole) implements Result {}
    }

    ReplicaScrub(PartitionHost host, Offset from) {
        this(host, from, Optional.empty());
    }

    /// @param end empty for the end of the log
    ReplicaScrub(PartitionHost host, Offset from, Optional<Offset> end) {
        this.end = end;
        this.host = host;
        this.position = from;
    }

    PartitionHost host() {
        return host;
    }

    /// The segments before this offset are finished.
    Offset position() {
        return position;
    }

    /// @throws IOException if the step has to be repeated later
    Result step(Supplier<ByteBuffer> buffer) throws IOException {
        var current = scrub;
        if (current == null || current.isLogClosed()) {
            var view = host.view();
            var begun = view.openLog()
                    .map(log -> log.scrub(position, end.orElseGet(log::logEndOffset)))
                    .filter(one -> !one.isLogClosed());
            if (begun.isEmpty()) {
                var isOut = view instanceof PartitionView.Failed || view instanceof PartitionView.Closed;
                return isOut || ++waits > WAITS_MAX ? new Result.Ended(false) : new Result.Waits();
            }
            current = begun.get();
            scrub = current;
        }
        if (current.isDone()) {
            return current.isLogClosed() ? new Result.Waits() : new Result.Ended(true);
        }
        var step = current.step(buffer.get());
        position = current.position();
        return new Result.Read(step);
    }
}
