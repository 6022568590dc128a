package io.weirlog.bench.load;

import static io.weirlog.bench.load.LineConnection.END;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weirlog.bench.cluster.QueueServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The default tube of a `beanstalkd`. A worker sends `delete` and its next `reserve` together, so that a job costs one
/// round trip, as it does with Weirlog. Closing stops the node.
record Tube(QueueServer node) implements JobQueue {
    private static final String RESERVE = "reserve-with-timeout 1" + END;
    private static final Pattern UNFINISHED = Pattern.compile("current-jobs-(?:ready|reserved|delayed|buried): (\\d+)");

    /// Puts jobs for some time, and returns their number. Each put waits for a sync.
    int fill(int jobsMin, Duration duration) throws IOException {
        long endNanos = System.nanoTime() + duration.toNanos();
        int count = 0;
        try (var connection = new LineConnection(node.addresses())) {
            while (count < jobsMin || System.nanoTime() - endNanos < 0) {
                var job = new String(Jobs.value(count++), ISO_8859_1);
                connection.send(LineConnection.put(job, 0));
                connection.expect("INSERTED");
            }
        }
        return count;
    }

    @Override
    public void work(int jobsAtOnce, Consumer<byte[]> handler, CompletableFuture<Void> stop) throws IOException {
        try (var connection = new LineConnection(node.addresses())) {
            connection.send(RESERVE);
            while (!stop.isDone()) {
                var reply = connection.expect("RESERVED", "TIMED_OUT");
                if (reply.length == 1) {
                    connection.send(RESERVE);
                } else {
                    handler.accept(connection.body(reply[2]));
                    connection.send("delete " + reply[1] + END + RESERVE);
                    connection.expect("DELETED");
                }
            }
        }
    }

    @Override
    public long unfinished() throws IOException {
        try (var connection = new LineConnection(node.addresses())) {
            connection.send("stats" + END);
            var statistics = new String(connection.body(connection.expect("OK")[1]), ISO_8859_1);
            return UNFINISHED
                    .matcher(statistics)
                    .results()
                    .mapToLong(count -> Long.parseLong(count.group(1)))
                    .sum();
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
