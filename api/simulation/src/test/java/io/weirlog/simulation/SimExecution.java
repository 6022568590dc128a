package io.weirlog.simulation;

import io.weirlog.log.CleanerConfig;
import io.weirlog.log.LogCleaner;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Runs the work of one broker's life as events: each turn, task and sync at a time that chance gives it.
///
/// A wait lets the other events go on until it is over.
final class SimExecution implements Execution {
    private final SimLife life;
    private final Random random;

    SimExecution(SimLife life, Random random) {
        this.life = life;
        this.random = random;
    }

    private long micros(int most) {
        return 1L + random.nextInt(most);
    }

    @Override
    public Owner owner(int number, Turns turns) {
        return new SimOwner(turns);
    }

    private final class SimOwner implements Owner {
        private final Turns turns;
        private boolean scheduled;
        private boolean ticks;

        SimOwner(Turns turns) {
            this.turns = turns;
        }

        @Override
        public void wake() {
            if (!scheduled) {
                scheduled = true;
                life.after(
                        micros(random.nextInt(20) == 0 ? 2_000 : 50),
                        () -> life.hangs().writing(() -> {
                            scheduled = false;
                            take();
                        }));
            }
        }

        @Override
        public void wakeOwnThread() {
            wake();
        }

        private void take() {
            try {
                turns.turn();
            } catch (SimLife.Over e) {
                throw e;
            } catch (RuntimeException | Error e) {
                turns.died(e);
                throw e;
            }
            if (!turns.isEmpty()) {
                wake();
            } else if (turns.hasDeadlines() && !ticks) {
                ticks = true;
                life.after(
                        TimeUnit.MILLISECONDS.toMicros(Turns.TICK_MILLIS),
                        () -> life.hangs().writing(() -> {
                            ticks = false;
                            take();
                        }));
            }
        }

        /// Whoever waits for the owner lets it work: nobody else does at this moment.
        @Override
        public void await(CompletableFuture<?> task) throws InterruptedException, ExecutionException {
            while (!task.isDone()) {
                life.checkAlive();
                take();
            }
            task.get();
        }

        @Override
        public void close() {
            while (!turns.isEmpty()) {
                life.checkAlive();
                turns.turn();
            }
        }
    }

    @Override
    public Pool pool(Job job, int threads) {
        return new SimPool(job);
    }

    private final class SimPool implements Pool {
        private final Job job;
        private int underWay;
        private boolean closed;

        SimPool(Job job) {
            this.job = job;
        }

        @Override
        public void execute(Runnable task) {
            if (closed) {
                throw new RejectedExecutionException("the pool is closed");
            }
            underWay++;
            Runnable counted = () -> {
                underWay--;
                task.run();
            };
            life.after(delay(), job == Job.STREAM ? counted : () -> life.hangs().syncing(counted));
        }

        @Override
        public void executeSoon(Runnable task) {
            execute(task);
        }

        private long delay() {
            return switch (job) {
                case STREAM -> micros(random.nextInt(50) == 0 ? 5_000 : 50);
                case SYNC, JOURNAL -> life.syncMicros();
                case RECOVERY, DISK_WAIT -> micros(random.nextInt(5) == 0 ? 100_000 : 3_000);
            };
        }

        @Override
        public void shutdown() {
            closed = true;
        }

        @Override
        public boolean awaitEnd(long millisMax) {
            return life.await(() -> underWay == 0, millisMax);
        }
    }

    @Override
    public Timer timer() {
        return new SimTimer();
    }

    private final class SimTimer implements Timer {
        private boolean stopped;

        @Override
        public void every(long millis, String name, Runnable task) {
            life.after(TimeUnit.MILLISECONDS.toMicros(millis) + micros(500), () -> {
                if (!stopped) {
                    task.run();
                    every(millis, name, task);
                }
            });
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            life.after(TimeUnit.MILLISECONDS.toMicros(delayMillis), () -> {
                if (!stopped) {
                    task.run();
                }
            });
        }
    }

    @Override
    public LogCleaner cleaner(CleanerConfig config, ReplicationClock clock) {
        var cleaner = LogCleaner.withoutThreads(config, clock::wallMillis, clock::nanoTime);
        clean(cleaner, config.backoff().toMillis());
        return cleaner;
    }

    private void clean(LogCleaner cleaner, long backoffMillis) {
        life.after(TimeUnit.MILLISECONDS.toMicros(backoffMillis) + micros(100_000), () -> {
            try {
                if (cleaner.cleanNext()) {
                    life.world().count("log looked at by the cleaner");
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException("nobody interrupts", e);
            }
            clean(cleaner, backoffMillis);
        });
    }

    @Override
    public boolean await(CompletableFuture<?> signal, long millisMax) throws InterruptedException, ExecutionException {
        if (!life.await(signal::isDone, millisMax)) {
            return false;
        }
        signal.get();
        return true;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public long heapBytes() {
        return 1L << 30;
    }
}
