package io.weirlog.bench.load;

import static io.weirlog.bench.load.LineConnection.END;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WorkerOptions;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The Java contenders of [Libraries]. [LibraryProgram] describes the arguments and commands, and limits each wait.
///
/// @param authority is empty without TLS
record JavaLibraries(String library, String addresses, String value, String authority) {
    private static final Duration DELIVERY_GAP = Duration.ofMillis(17);
    private static final int REQUEST_ID_BYTES = 16;

    private interface Call {
        void run() throws IOException;
    }

    private interface Put {
        void of(String job, int delaySeconds) throws IOException;
    }

    private interface WithPut {
        String use(Put put) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        var program =
                new JavaLibraries(arguments[0], arguments[1], "x".repeat(Integer.parseInt(arguments[2])), arguments[4]);
        var input = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
        System.out.println("ready");
        for (var line = input.readLine(); line != null; line = input.readLine()) {
            var words = line.split(" ", -1);
            System.out.println(
                    program.answer(words[0], words[1], Integer.parseInt(words[2]), Integer.parseInt(words[3])));
        }
    }

    private String answer(String action, String name, int count, int parameter) throws Exception {
        return switch (action) {
            case "put" -> putting(name, put -> oneByOne(count, () -> put.of(value, 0)));
            case "write_id", "put_id" -> withRequestIds(action.equals("put_id"), name, count);
            case "work" -> timeWork(name, count, parameter);
            case "deliver" -> putting(name, put -> deliver(put, name, count, parameter));
            default -> throw new IllegalArgumentException("no action " + action);
        };
    }

    private WeirlogClient connect() {
        var builder = WeirlogClient.builder().bootstrap(addresses.split(",", -1));
        return (authority.isEmpty() ? builder : builder.tls(TlsOptions.trusting(Path.of(authority)))).build();
    }

    private String putting(String queue, WithPut action) throws Exception {
        if (library.equals(LibraryServers.BEANSTALKD)) {
            try (var connection = new LineConnection(addresses)) {
                return action.use((job, delaySeconds) -> {
                    connection.send(LineConnection.put(job, delaySeconds));
                    connection.expect("INSERTED");
                });
            }
        }
        try (var client = connect()) {
            return action.use((job, delaySeconds) -> {
                var jobs = List.of(ProducerRecord.of(queue, job.getBytes(US_ASCII)));
                if (delaySeconds == 0) {
                    client.queues().put(jobs);
                } else {
                    client.queues().put(jobs, Duration.ofSeconds(delaySeconds));
                }
            });
        }
    }

    private String withRequestIds(boolean isPut, String topic, int count) throws IOException {
        var record = io.weirlog.v1.Record.newBuilder().setValue(ByteString.copyFromUtf8(value));
        try (var client = connect()) {
            var queues = QueueServiceGrpc.newBlockingStub(client.channel());
            var transactions = TransactionServiceGrpc.newBlockingStub(client.channel());
            var put = PutRequest.newBuilder().setTopic(topic).addRecords(record);
            var write = WriteRequest.newBuilder()
                    .addRecords(TopicRecords.newBuilder().setTopic(topic).addRecords(record));
            return oneByOne(count, () -> {
                var id = new byte[REQUEST_ID_BYTES];
                ThreadLocalRandom.current().nextBytes(id);
                var _ = isPut
                        ? queues.put(put.setRequestId(ByteString.copyFrom(id)).build())
                        : transactions.write(
                                write.setRequestId(ByteString.copyFrom(id)).build());
            });
        }
    }

    /// Handles exactly this many jobs.
    private void work(String queue, int jobs, int handlers, Consumer<byte[]> handle) throws Exception {
        switch (library) {
            case LibraryServers.BEANSTALKD -> workInTube(jobs, handle);
            case LibraryServers.REDIS -> {
                var left = new AtomicInteger(jobs);
                try (var threads = Executors.newCachedThreadPool()) {
                    Callable<Boolean> handler = () -> {
                        workInList(queue, left, handle);
                        return true;
                    };
                    for (var ended : threads.invokeAll(Collections.nCopies(handlers, handler))) {
                        ended.get();
                    }
                }
            }
            default -> {
                var handled = new CountDownLatch(jobs);
                var options = WorkerOptions.builder(queue).concurrency(handlers).build();
                try (var client = connect();
                        var _ = client.worker(options, job -> {
                            handle.accept(Objects.requireNonNull(job.record().value()));
                            handled.countDown();
                            return JobResult.done();
                        })) {
                    handled.await();
                }
            }
        }
    }

    /// Sends `delete` and the next `reserve` together.
    private void workInTube(int jobs, Consumer<byte[]> handle) throws IOException {
        try (var connection = new LineConnection(addresses)) {
            connection.send("reserve" + END);
            for (var left = jobs - 1; left >= 0; left--) {
                var reply = connection.expect("RESERVED");
                handle.accept(connection.body(reply[2]));
                connection.send("delete " + reply[1] + END + (left > 0 ? "reserve" + END : ""));
                connection.expect("DELETED");
            }
        }
    }

    /// Moves a job to the list `running`, and removes it from there together with the next move.
    private void workInList(String list, AtomicInteger left, Consumer<byte[]> handle) throws IOException {
        Supplier<String> move =
                () -> left.getAndDecrement() > 0 ? "BLMOVE " + list + " running LEFT RIGHT 60" + END : "";
        try (var connection = new LineConnection(addresses)) {
            var next = move.get();
            connection.send(next);
            while (!next.isEmpty()) {
                var job = connection.body(connection.expect("$")[0].substring(1));
                handle.accept(job);
                next = move.get();
                connection.send("LREM running 1 " + new String(job, US_ASCII) + END + next);
                connection.expect(":1");
            }
        }
    }

    private String timeWork(String queue, int count, int handlers) throws Exception {
        var numbers = new AtomicInteger();
        var began = new CompletableFuture<Supplier<String>>();
        var times = new CompletableFuture<String>();
        work(queue, count + 1, handlers, _ -> {
            var number = numbers.getAndIncrement();
            if (number == 0) {
                began.complete(stopwatch());
            } else if (number == count) {
                times.complete(began.join().get());
            }
        });
        return times.join();
    }

    private String deliver(Put put, String queue, int count, int delaySeconds) throws Exception {
        var lateNanos = new ArrayList<Long>();
        var first = new CountDownLatch(1);
        var worker = new FutureTask<>(() -> {
            work(queue, count + 1, 1, job -> {
                lateNanos.add(System.nanoTime() - Long.parseLong(new String(job, US_ASCII).strip()));
                first.countDown();
            });
            return lateNanos.subList(1, lateNanos.size());
        });
        Thread.ofPlatform().daemon().start(worker);
        put.of(dueIn(0), 0);
        first.await();
        var stop = stopwatch();
        for (var i = 0; i < count; i++) {
            Thread.sleep(DELIVERY_GAP);
            put.of(dueIn(delaySeconds), delaySeconds);
        }
        var median = medianSeconds(worker.get());
        return stop.get() + " " + median;
    }

    private String dueIn(int seconds) {
        var due = Long.toString(System.nanoTime() + Duration.ofSeconds(seconds).toNanos());
        return due + " ".repeat(Math.max(0, value.length() - due.length()));
    }

    private static String oneByOne(int count, Call call) throws IOException {
        call.run();
        var stop = stopwatch();
        var nanos = new ArrayList<Long>();
        while (nanos.size() < count) {
            var beganNanos = System.nanoTime();
            call.run();
            nanos.add(System.nanoTime() - beganNanos);
        }
        return stop.get() + " " + medianSeconds(nanos);
    }

    private static double medianSeconds(List<Long> nanos) {
        return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1e9;
    }

    /// Returns a function that gives the elapsed seconds and processor seconds.
    private static Supplier<String> stopwatch() {
        var cpuNanos = cpuNanos();
        var beganNanos = System.nanoTime();
        return () -> (System.nanoTime() - beganNanos) / 1e9 + " " + (cpuNanos() - cpuNanos) / 1e9;
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
