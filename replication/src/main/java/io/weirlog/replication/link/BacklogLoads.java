package io.weirlog.replication.link;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.ReplicationStream.Effect.Send;
import io.weirlog.replication.core.ReplicationStream.Event;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loads of one stream's backlogs, by disk. It runs in the stream's outbox.
///
/// A disk is stalled if it completes no load between two ticks. Its loads then give their credit to other disks, and it
/// gets no new ones until all have completed. Loads without credit would otherwise pile up on a very slow disk.
final class BacklogLoads {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogLoads.class);
    private static final int STALLED_TICKS = 2;

    private final Function<TopicPartition, Executor> threads;
    private final Function<Send, Runnable> load;
    private final Executor outbox;
    private final Consumer<Event> flow;
    /// The disks that have pending loads.
    private final Map<Executor, Disk> disks = new LinkedHashMap<>();

    private static final class Disk {
        final List<Send> pending = new ArrayList<>();
        final Map<TopicPartition, Send> postponed = new LinkedHashMap<>();
        int silentTicks;

        boolean isStalled() {
            return silentTicks >= STALLED_TICKS;
        }
    }

    /// @param load reads on the disk's thread, and returns the step for the outbox
    BacklogLoads(
            Function<TopicPartition, Executor> threads,
            Function<Send, Runnable> load,
            Executor outbox,
            Consumer<Event> flow) {
        this.threads = threads;
        this.load = load;
        this.outbox = outbox;
        this.flow = flow;
    }

    /// Starts a load, or returns the event that postpones it.
    Optional<Event> start(Send send) {
        var thread = threads.apply(send.partition());
        var disk = disks.computeIfAbsent(thread, _ -> new Disk());
        if (disk.isStalled()) {
            disk.postponed.put(send.partition(), send);
            return Optional.of(new Event.Stalled(send));
        }
        disk.pending.add(send);
        try {
            thread.execute(() -> {
                var answer = load.apply(send);
                outbox.execute(() -> completed(thread, disk, send, answer));
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is not loaded during shutdown", send.partition(), e);
        }
        return Optional.empty();
    }

    private void completed(Executor thread, Disk disk, Send send, Runnable answer) {
        disk.pending.remove(send);
        if (!disk.isStalled()) {
            disk.silentTicks = 0;
        }
        answer.run();
        if (disk.pending.isEmpty()) {
            disks.remove(thread);
            disk.postponed.values().forEach(postponed -> flow.accept(new Event.Retry(postponed)));
        }
    }

    void tick() {
        var stalled = new ArrayList<Send>();
        for (var disk : disks.values()) {
            if (++disk.silentTicks == STALLED_TICKS) {
                stalled.addAll(disk.pending);
            }
        }
        stalled.forEach(send -> flow.accept(new Event.Stalled(send)));
    }
}
