package io.weirlog.deploy.proxy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A program whose one client has a member, a producer and a worker. The member reads the topic `numbers`, and writes
/// each record into the program's queue. The group and the queue have the program's name.
///
/// | It reports | When |
/// |---|---|
/// | `sent NUMBER/COUNT` | a job is acknowledged. The count tells repeated reads of a number apart |
/// | `done NUMBER/COUNT` | the worker has that job |
interface Relay extends AutoCloseable {
    String INPUT = "numbers";
    String USER = "ann";
    String PASSWORD = "two books and a lamp";

    /// Returns the reports so far, and fails if the program has.
    List<String> lines();

    /// Closes the client in the orderly way, and returns all reports.
    List<String> finish() throws InterruptedException;

    @Override
    void close();

    static Relay start(String library, String address, Path authority, String name) {
        var arguments = " %s %s %s %s '%s'".formatted(address, authority, name, USER, PASSWORD);
        return switch (library) {
            case "python" ->
                Script.of("env PYTHONPATH=api/python/src /usr/bin/python3 api/python/tests/relay.py" + arguments);
            case "node" -> Script.of("node api/node/test/relay.mjs" + arguments);
            default -> new InJava(address, authority, name);
        };
    }

    record Script(Run run) implements Relay {
        static Script of(String command) {
            return new Script(Run.shell("exec " + command, Repository.ROOT));
        }

        @Override
        public List<String> lines() {
            assertTrue(run.isAlive(), run::output);
            return run.lines();
        }

        @Override
        public List<String> finish() throws InterruptedException {
            return run.input("").success();
        }

        @Override
        public void close() {
            run.close();
        }
    }

    final class InJava implements Relay {
        private final List<String> lines = new CopyOnWriteArrayList<>();
        private final WeirlogClient client;
        private final CompletableFuture<?> ended;

        InJava(String address, Path authority, String name) {
            client = WeirlogClient.builder()
                    .bootstrap(address)
                    .bootstrapOnly(true)
                    .tls(TlsOptions.trusting(authority))
                    .login(USER, PASSWORD.toCharArray())
                    .build();
            var producer = client.producer();
            var count = new AtomicInteger();
            var options = GroupOptions.builder(name).topic(INPUT).start(StartAt.earliest());
            var member = client.process(options.build(), (records, _) -> {
                for (var record : records) {
                    var text = record.valueText().orElseThrow();
                    var job = text.strip() + "/" + count.getAndIncrement();
                    producer.send(ProducerRecord.of(name, job + " ".repeat(text.length())))
                            .join();
                    lines.add("sent " + job);
                }
            });
            var worker = client.worker(name, job -> {
                lines.add("done " + job.text().strip());
                return JobResult.done();
            });
            ended = CompletableFuture.anyOf(member.ended(), worker.ended());
        }

        @Override
        public List<String> lines() {
            assertTrue(!ended.isDone(), () -> "the program has ended: " + ended.join());
            return List.copyOf(lines);
        }

        @Override
        public List<String> finish() {
            client.close();
            ended.join();
            return List.copyOf(lines);
        }

        @Override
        public void close() {
            client.close(Duration.ZERO);
        }
    }
}
