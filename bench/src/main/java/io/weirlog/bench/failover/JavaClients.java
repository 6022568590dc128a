package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.ClusterFolder;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.Producer;
import io.weirlog.client.StartAt;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The [Program] of Weirlog's Java library.
final class JavaClients extends Clients {
    private static final Duration POLL = Duration.ofMillis(100);

    private final WeirlogClient client;
    private final String topic;
    private final Producer producer;
    private @Nullable TransactionalProducer transactions;

    private JavaClients(String addresses, String topic, ClusterFolder folder) throws IOException {
        this.client = folder.client(addresses).build();
        this.topic = topic;
        this.producer = client.producer();
        // The time until a member's first record does not include loading the library.
        try (var consumer = reader()) {
            consumer.poll(Duration.ofSeconds(1));
        }
    }

    public static void main(String[] arguments) throws IOException {
        new JavaClients(arguments[0], arguments[1], new ClusterFolder(Path.of(arguments[3]))).run(arguments[2]);
    }

    @Override
    void send(String key, String value) {
        var _ = producer.send(topic, key, value).whenComplete((_, problem) -> {
            if (problem == null) {
                succeeded(Waits.WRITER, key, value);
            } else {
                failed(new IllegalStateException(problem));
            }
        });
    }

    @Override
    void transact(String sent) {
        var open = transactions == null ? client.transactions(topic) : transactions;
        try {
            open.run(transaction -> KEYS.forEach(key -> transaction.send(topic + TRANSACTIONS_SUFFIX, key, sent)));
            transactions = open;
        } catch (RuntimeException e) {
            transactions = null;
            open.close();
            throw e;
        }
    }

    @Override
    List<Runnable> readers() {
        return List.of(
                () -> {
                    var consumer = reader();
                    repeat(() -> consumer.poll(POLL).forEach(record -> received("reader", record)));
                },
                () -> repeat(() -> client.worker(topic, job -> {
                            received("worker", job.record());
                            return JobResult.done();
                        })
                        .ended()
                        .join()));
    }

    private Consumer reader() {
        return client.consumer(
                ConsumerOptions.builder().topic(topic).start(StartAt.earliest()).build());
    }

    @Override
    List<Runnable> members() {
        var options = GroupOptions.builder(topic + "-group").topic(topic).start(StartAt.earliest());
        return List.of(() -> {
            try (var member = client.groupConsumer(options.build())) {
                repeat(() -> member.poll(POLL).forEach(record -> received("group", record)));
            }
        });
    }

    private static void received(String kind, ConsumerRecord record) {
        succeeded(kind, record.keyText().orElseThrow(), record.valueText().orElseThrow());
    }
}
