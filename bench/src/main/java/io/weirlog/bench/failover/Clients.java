package io.weirlog.bench.failover;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// What the [Program]s in Java have in common.
abstract class Clients {
    /// These keys belong to the partitions 0, 1 and 2.
    static final List<String> KEYS = List.of("f", "a", "b");

    static final String TRANSACTIONS_SUFFIX = "-transactions";

    private static final long TICK_MILLIS = 83;
    private static final int SEND_TICKS = 6;
    private static final int TRANSACTION_TICKS = 18;
    private static final long HURRY_MILLIS = 1_000;

    private static final int PADDING_BYTES = 3_000;
    private static final String PADDING = padding();

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile long hurryUntilMillis;

    private static String padding() {
        var bytes = new byte[PADDING_BYTES];
        new Random(0).nextBytes(bytes);
        return " " + Base64.getEncoder().encodeToString(bytes);
    }

    /// Sends a record, and calls [#succeeded] or [#failed] later.
    abstract void send(String key, String value);

    /// Writes a record with each key in one transaction.
    abstract void transact(String sent);

    /// Returns the loops of the reader and the worker.
    abstract List<Runnable> readers();

    /// Returns the loops of the members of groups, which leave once [#isRunning] is false.
    abstract List<Runnable> members();

    final void run(String role) throws IOException {
        System.out.println("ready");
        if (role.equals("all")) {
            readers().forEach(loop -> Thread.ofPlatform().daemon().start(loop));
            Thread.ofPlatform().daemon().start(this::write);
            Thread.ofPlatform().daemon().start(this::transactAlways);
        } else if (System.in.read() < 0) {
            return;
        }
        try (var threads = Executors.newCachedThreadPool()) {
            members().forEach(loop -> threads.execute(loop));
            while (System.in.read() >= 0) {
                hurryUntilMillis = System.currentTimeMillis() + HURRY_MILLIS;
            }
            ended.complete(true);
        }
        System.exit(0);
    }

    private void write() {
        for (int turn = 0; isRunning(); turn++) {
            try {
                send(KEYS.get(turn % KEYS.size()), now() + PADDING);
            } catch (RuntimeException e) {
                failed(e);
            }
            rest(SEND_TICKS);
        }
    }

    /// A transaction's wait includes its failed attempts.
    private void transactAlways() {
        var sent = now();
        while (isRunning()) {
            var isCommitted = false;
            try {
                transact(sent);
                succeeded(Waits.TRANSACTION, "-", sent);
                isCommitted = true;
            } catch (RuntimeException e) {
                failed(e);
            }
            rest(TRANSACTION_TICKS);
            sent = isCommitted ? now() : sent;
        }
    }

    private void rest(int ticks) {
        int left = ticks;
        do {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
        } while (--left > 0 && System.currentTimeMillis() >= hurryUntilMillis);
    }

    private static String now() {
        return Long.toString(System.currentTimeMillis());
    }

    final boolean isRunning() {
        return !ended.isDone();
    }

    /// Repeats a poll until the program ends.
    final void repeat(Runnable poll) {
        while (isRunning()) {
            try {
                poll.run();
            } catch (RuntimeException e) {
                failed(e);
                rest(1);
            }
        }
    }

    static void succeeded(String kind, String key, String value) {
        System.out.println(kind + " " + key + " " + value.split(" ", 2)[0]);
    }

    static void failed(Exception problem) {
        System.out.println("error " + problem.toString().replace('\n', ' '));
    }
}
