package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The base of stream consumers. It delegates to a [PartitionReader] and admits one thread at a time.
abstract class ReadingConsumer implements Consumer {
    final SingleUser use = new SingleUser("consumer");
    final PartitionReader reader;

    private final Connections connections;
    private final String group;
    private @Nullable PolledRecords polled;
    private volatile long lag;

    /// @param group empty for a consumer without a group
    ReadingConsumer(PartitionReader reader, Connections connections, String group) {
        this.reader = reader;
        this.connections = connections;
        this.group = group;
        connections.counters().readers.add(this);
    }

    /// Fills the list of one poll.
    interface Poll {
        void into(List<ConsumerRecord> records, long deadlineNanos) throws InterruptedException;
    }

    /// Runs a poll and counts its result.
    final PolledRecords counted(Duration timeout, Poll poll) {
        endSpan();
        var records = new PolledRecords(connections.config().tracing(), group);
        try {
            poll.into(
                    records,
                    System.nanoTime() + Checks.notNegative("timeout", timeout).toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw WeirlogException.local(
                    Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED, "interrupted while polling");
        } catch (WeirlogException e) {
            connections.counters().failures.increment();
            throw e;
        } finally {
            lag = reader.lag();
        }
        connections.counters().recordsReceived.add(records.size());
        polled = records;
        return records;
    }

    /// Ends the span that a loop over the last poll has left open.
    final void endSpan() {
        var last = polled;
        if (last != null) {
            last.endSpan(null);
        }
    }

    /// Returns the lag after the last poll. Any thread may call it.
    final long lag() {
        return lag;
    }

    /// Refuses further calls.
    final void end() {
        use.end();
        endSpan();
        connections.counters().readers.remove(this);
    }

    @Override
    public final Set<PartitionRef> assignment() {
        return use.alone(() -> reader.partitions(reading -> true));
    }

    @Override
    public final Set<PartitionRef> paused() {
        return use.alone(() -> reader.partitions(PartitionReading::isPaused));
    }

    @Override
    public final OptionalLong position(PartitionRef partition) {
        return use.alone(() -> reader.position(partition));
    }

    @Override
    public void seek(PartitionRef partition, StartAt position) {
        use.alone(() -> {
            reader.seek(partition, position);
            return partition;
        });
    }

    @Override
    public final void pause(Collection<PartitionRef> partitions) {
        use.alone(() -> {
            reader.pause(partitions);
            return partitions;
        });
    }

    @Override
    public final void resume(Collection<PartitionRef> partitions) {
        use.alone(() -> {
            reader.resume(partitions);
            return partitions;
        });
    }

    @Override
    public final boolean caughtUp() {
        return use.alone(() -> !hasToTell() && reader.isCaughtUp());
    }

    /// Returns whether the next poll has a pending error or assignment change to report.
    abstract boolean hasToTell();

    @Override
    public final boolean caughtUp(PartitionRef partition) {
        return use.alone(() -> reader.isCaughtUp(partition));
    }
}
