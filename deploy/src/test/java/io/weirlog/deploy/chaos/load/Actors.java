package io.weirlog.deploy.chaos.load;

import com.google.common.util.concurrent.Uninterruptibles;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.chaos.judge.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;

/// Threads that repeat their work until they are stopped together, whatever fails.
final class Actors {
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    private final Recorder recorder;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    Actors(Recorder recorder) {
        this.recorder = recorder;
    }

    /// Runs a session, which opens and closes its own client, and runs it again whenever it ends.
    void start(String name, Runnable session) {
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> repeat(RESTART_PAUSE, session)));
    }

    /// Repeats a step within a session. The client stays after a failure, so it has to recover by itself.
    void repeat(Duration pause, Runnable step) {
        repeatWhile(() -> true, pause, step);
    }

    void repeatWhile(BooleanSupplier condition, Duration pause, Runnable step) {
        while (condition.getAsBoolean() && goesOnAfter(pause)) {
            attempt(step);
        }
    }

    /// Runs a step, and records its failure.
    void attempt(Runnable step) {
        var name = Thread.currentThread().getName();
        try {
            step.run();
        } catch (WeirlogException | KafkaException | CompletionException e) {
            recorder.add(new Event.Failed(name, e.toString()));
        } catch (RuntimeException | Error e) {
            recorder.add(new Event.Crashed(
                    name, e + " at " + Arrays.stream(e.getStackTrace()).limit(5).toList()));
        }
    }

    /// Paces a loop, and returns false once it must end.
    boolean goesOnAfter(Duration pause) {
        if (!stopping) {
            Uninterruptibles.sleepUninterruptibly(pause);
        }
        return !stopping;
    }

    void stop() {
        stopping = true;
    }

    boolean haveEnded() {
        return threads.stream().noneMatch(Thread::isAlive);
    }
}
