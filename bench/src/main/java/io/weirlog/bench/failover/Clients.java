package io.weirlog.bench.failover;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// What the [Program]s in Java have in common.
abstract class Clients {
    /// These keys belong to the partitions 0, 1 and 2.
    static final List<String> KEYS = List.of("f", "a", "b");

    static final String TRANSACTIONS_SUFFIX = "-transactions";

    private static final long SEND_MILLIS = 83;
    private static final long TRANSACTION_MILLIS = 250;

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /// Sends a record, and calls [#succeeded] or [#failed] later.
    abstract void send(String key, String sent);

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
            System.in.readAllBytes();
            ended.complete(true);
        }
        System.exit(0);
    }

    private void write() {
        for (int turn = 0; isRunning(); turn++) {
            send(KEYS.get(turn % KEYS.size()), now());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SEND_MILLIS));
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
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TRANSACTION_MILLIS));
            sent = isCommitted ? now() : sent;
        }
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
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SEND_MILLIS));
            }
        }
    }

    static void succeeded(String kind, String key, String sent) {
        System.out.println(kind + " " + key + " " + sent);
    }

    static void failed(Exception problem) {
        System.out.println("error " + problem.toString().replace('\n', ' '));
    }
}
