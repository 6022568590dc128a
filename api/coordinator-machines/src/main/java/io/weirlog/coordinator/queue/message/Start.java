package io.weirlog.coordinator.queue.message;

import io.weirlog.common.Offset;

/// Where a queue begins to read a partition. The partition's leader resolves it to an offset within its log.
public sealed interface Start {
    Start EARLIEST = new Earliest();
    Start LATEST = new Latest();

    record Earliest() implements Start {}

    /// The end of the log when the leader is asked, which is shortly after the request. A caller that must not miss
    /// the records in between looks up the offsets first.
    record Latest() implements Start {}

    record At(Offset offset) implements Start {}

    /// The first record with this timestamp or a later one, or else the end.
    record Time(long wallMillis) implements Start {}

    /// A [Time] that lies `millis` before the moment at which it is applied. It never occurs in a [Demand].
    record Ago(long millis) implements Start {}
}
