package io.weirlog.server.grpc.consume;

import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.FetchResponse;
import io.weirlog.wire.Framed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One Fetch: reads all its partitions at once, and where that is less than the reader wants, waits for more and
/// reads again. Everything happens on one sequential executor.
final class FetchCall {
    private final ReplicaManager partitions;
    private final FetchReader reader;
    private final FetchTask task;
    private final Optional<Runnable> elsewhere;
    private final List<ReplicaManager.Watch> watches = new ArrayList<>();
    private @Nullable ScheduledFuture<?> timer;
    private boolean answered;
    private boolean timedOut;

    /// @param elsewhere takes the call over if the partitions turn out to be led by others; empty: it is answered
    ///     so
    FetchCall(ReplicaManager partitions, FetchReader reader, FetchTask task, Optional<Runnable> elsewhere) {
        this.partitions = partitions;
        this.reader = reader;
        this.task = task;
        this.elsewhere = elsewhere;
    }

    void begin(ScheduledExecutorService timers) {
        var waitMillisMax = task.waitMillisMax();
        task.onCancel(this::finish);
        if (task.request().getMinBytes() > 0 && waitMillisMax > 0) {
            timer = timers.schedule(() -> task.execute(this::hurry), waitMillisMax, TimeUnit.MILLISECONDS);
            task.onDrain(this::hurry);
        } else {
            timedOut = true;
        }
        task.execute(this::attempt);
    }

    /// Answers with what there is.
    private void hurry() {
        timedOut = true;
        attempt();
    }

    private void attempt() {
        if (answered) {
            return;
        }
        closeWatches();
        var reading = reader.read(task.request().getPartitionsList(), task.bytesMax());
        if (reading.isDone()) {
            judge(reading.join());
        } else {
            var _ = reading.thenAccept(entries -> task.execute(() -> judge(entries)));
        }
    }

    private void judge(List<FetchedEntry> entries) {
        if (answered) {
            entries.forEach(FetchedEntry::close);
            return;
        }
        var bytes = entries.stream().mapToLong(FetchedEntry::sizeBytes).sum();
        var problem = entries.stream().anyMatch(entry -> entry.partition().hasProblem());
        if (problem && elsewhere.isPresent() && entries.stream().anyMatch(FetchCall::goesElsewhere)) {
            entries.forEach(FetchedEntry::close);
            finish();
            elsewhere.get().run();
        } else if (timedOut || problem || bytes >= task.bytesWanted() || reader.mustGoOn(entries)) {
            answer(FetchedEntry.response(entries));
        } else {
            entries.forEach(FetchedEntry::close);
            watch(entries);
        }
    }

    private static boolean goesElsewhere(FetchedEntry entry) {
        return entry.partition().hasProblem()
                && Routes.goesElsewhere(entry.partition().getProblem());
    }

    private void watch(List<FetchedEntry> entries) {
        entries.forEach(entry -> watches.add(reader.watch(partitions, entry, this::wake)));
    }

    private void wake() {
        task.execute(this::attempt);
    }

    private void answer(Framed<FetchResponse> framed) {
        finish();
        task.answer(framed);
    }

    private void finish() {
        answered = true;
        closeWatches();
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void closeWatches() {
        watches.forEach(ReplicaManager.Watch::close);
        watches.clear();
    }
}
