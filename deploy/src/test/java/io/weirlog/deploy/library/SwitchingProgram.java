package io.weirlog.deploy.library;

import com.google.common.base.Throwables;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.TransactionAbortedException;
import io.weirlog.client.TransactionInDoubtException;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.library.SwitchingPrograms.Setup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A program whose one client has the addresses of both sites, and uses them in every way. Its records are rising
/// numbers, and its user, topics, groups and queue begin with the library's name. Its calls wait for two minutes, which
/// outlasts the time between a site's loss and the promotion.
///
/// | It reports | When |
/// |---|---|
/// | `sent N` | the producer's record in `records` is acknowledged |
/// | `read N`, `followed N` | a group's member, and a consumer without a group, get that record |
/// | `copied N` | a transaction has copied records into `copies`, and committed their offsets |
/// | `transferred N` | a transaction has written the number to `debits` and `credits` |
/// | `put N`, `done N` | a job is acknowledged, and the worker has it |
/// | `failed KIND N OUTCOME MESSAGE` | a write has failed |
interface SwitchingProgram extends AutoCloseable {
    List<String> KINDS = List.of("sent", "read", "followed", "copied", "transferred", "put", "done");

    boolean isAlive();

    @Override
    void close();

    /// @param lines gets the reports, and all else that the program prints
    static SwitchingProgram start(String library, Setup setup, Consumer<String> lines) {
        return switch (library) {
            case "python" -> Script.of("/usr/bin/python3 api/python/tests/switching.py", library, setup, lines);
            case "node" -> Script.of("node api/node/test/switching.mjs", library, setup, lines);
            default -> new InJava(setup, lines);
        };
    }

    record Script(Run run) implements SwitchingProgram {
        static Script of(String program, String library, Setup setup, Consumer<String> lines) {
            var line = "exec env -C '%s' PATH='%s' PYTHONPATH=api/python/src %s %s %s %s %s"
                    .formatted(
                            Repository.ROOT,
                            System.getenv("PATH"),
                            program,
                            setup.addresses(),
                            library,
                            setup.isRehearsal() ? "rehearsal" : "production",
                            setup.authority()
                                    .map(file -> "'" + file + "' " + SwitchingPrograms.PASSWORD)
                                    .orElse(""));
            return new Script(setup.shell().apply(line).forEachLine(lines));
        }

        @Override
        public boolean isAlive() {
            return run.isAlive();
        }

        @Override
        public void close() {
            run.close();
        }
    }

    final class InJava implements SwitchingProgram {
        private static final Duration PAUSE = Duration.ofSeconds(1);
        private static final Duration POLL = Duration.ofSeconds(1);

        private final Consumer<String> lines;
        private final WeirlogClient client;
        private final CompletableFuture<?> ended;

        InJava(Setup setup, Consumer<String> lines) {
            this.lines = lines;
            var builder = WeirlogClient.builder()
                    .bootstrap(setup.addresses())
                    .requestTimeout(Duration.ofMinutes(2))
                    .rehearsal(setup.isRehearsal());
            setup.authority()
                    .ifPresent(file -> builder.tls(TlsOptions.trusting(file))
                            .login("java", SwitchingPrograms.PASSWORD.toCharArray()));
            client = builder.build();
            var member = client.process(
                    group("java-reader"),
                    (records, _) -> records.forEach(
                            record -> lines.accept("read " + record.valueText().orElseThrow())));
            var worker = client.worker("java", job -> {
                lines.accept("done " + job.text());
                return JobResult.done();
            });
            var loops = Stream.<Runnable>of(this::send, this::transfer, this::put, this::follow, this::copy)
                    .map(loop ->
                            CompletableFuture.runAsync(loop, Thread.ofPlatform().daemon()::start));
            ended = CompletableFuture.anyOf(Stream.concat(loops, Stream.of(member.ended(), worker.ended()))
                            .toArray(CompletableFuture<?>[]::new))
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            lines.accept(Throwables.getStackTraceAsString(failure));
                        }
                    });
        }

        private static GroupOptions group(String name) {
            return GroupOptions.builder(name)
                    .topic("java-records")
                    .start(StartAt.earliest())
                    .build();
        }

        /// Runs until the closed client throws. The action returns whether its number is used up.
        private static void count(Predicate<String> action) {
            for (var number = 0; ; LockSupport.parkNanos(PAUSE.toNanos())) {
                number += action.test(Integer.toString(number)) ? 1 : 0;
            }
        }

        private void failed(String kind, String number, Throwable failure) {
            var outcome = ((WeirlogException) failure).outcome().map(Enum::name).orElse("UNKNOWN");
            lines.accept("failed %s %s %s %s"
                    .formatted(kind, number, outcome.replace("APPEND_OUTCOME_", ""), failure.getMessage()));
        }

        private void send() {
            var producer = client.producer();
            count(number -> {
                var _ = producer.send(ProducerRecord.of("java-records", number)).whenComplete((_, failure) -> {
                    if (failure == null) {
                        lines.accept("sent " + number);
                    } else {
                        failed("sent", number, failure);
                    }
                });
                return true;
            });
        }

        private void put() {
            count(number -> {
                try {
                    client.queues().put(List.of(ProducerRecord.of("java", number)));
                    lines.accept("put " + number);
                } catch (WeirlogException e) {
                    failed("put", number, e);
                }
                return true;
            });
        }

        private void transfer() {
            var producer = new Transactions("transfers");
            count(number -> producer.run(transactions -> {
                transactions.run(transaction -> {
                    transaction.send("java-debits", number);
                    transaction.send("java-credits", number);
                });
                lines.accept("transferred " + number);
            }));
        }

        private void copy() {
            var consumer = client.groupConsumer(group("java-copier"));
            var producer = new Transactions("copies");
            count(number -> producer.run(transactions -> {
                if (transactions.transform(
                                consumer,
                                POLL,
                                (records, transaction) -> records.forEach(record -> transaction.send(
                                        "java-copies", record.valueText().orElseThrow())))
                        > 0) {
                    lines.accept("copied " + number);
                }
            }));
        }

        private void follow() {
            var consumer = client.consumer(ConsumerOptions.builder()
                    .topic("java-records")
                    .start(StartAt.earliest())
                    .build());
            while (true) {
                consumer.poll(POLL)
                        .forEach(record ->
                                lines.accept("followed " + record.valueText().orElseThrow()));
            }
        }

        /// Handles the failures of transactions as the guide says.
        private final class Transactions {
            private final String id;
            private TransactionalProducer producer;

            Transactions(String id) {
                this.id = id;
                this.producer = client.transactions(id);
            }

            /// Returns false if the work must be repeated.
            boolean run(Consumer<TransactionalProducer> work) {
                try {
                    work.accept(producer);
                } catch (TransactionAbortedException _) {
                    return false;
                } catch (TransactionInDoubtException e) {
                    lines.accept("failed " + id + " 0 UNKNOWN " + e.getMessage());
                    producer.close();
                    producer = client.transactions(id);
                }
                return true;
            }
        }

        @Override
        public boolean isAlive() {
            return !ended.isDone();
        }

        @Override
        public void close() {
            client.close(Duration.ZERO);
        }
    }
}
