package io.weirlog.deploy.kafka;

import io.weirlog.deploy.History;
import io.weirlog.deploy.LoadThreads;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's idempotent producer, which writes records 0, 1, 2 … to all partitions in turn. No record may fail.
final class SteadyProducer implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(4);
    private static final Duration LONG_PAUSE = Duration.ofMillis(40);

    final History history;

    private final LoadThreads threads = new LoadThreads();

    /// Only the thread changes it.
    private volatile long sent;

    private SteadyProducer(String topic) {
        this.history = new History(topic);
    }

    /// @param values the value of each record by its number
    static SteadyProducer start(String bootstrap, String topic, int partitions, LongFunction<String> values) {
        return start(bootstrap, topic, partitions, values, PAUSE);
    }

    /// Writes the numbers themselves, and slowly enough to leave processor time to a large program.
    static SteadyProducer ofNumbers(String bootstrap, String topic, int partitions) {
        return ofNumbers(bootstrap, topic, partitions, LONG_PAUSE);
    }

    static SteadyProducer ofNumbers(String bootstrap, String topic, int partitions, Duration pause) {
        return start(bootstrap, topic, partitions, Long::toString, pause);
    }

    private static SteadyProducer start(
            String bootstrap, String topic, int partitions, LongFunction<String> values, Duration pause) {
        var configs = Map.<String, Object>of(
                "bootstrap.servers", bootstrap, "acks", "all", "enable.idempotence", true, "request.timeout.ms", 5_000);
        var load = new SteadyProducer(topic);
        load.threads.start("inputs", () -> {
            try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
                for (var number = 0L; load.threads.goesOnAfter(pause); load.sent = ++number) {
                    load.send(producer, topic, (int) (number % partitions), values.apply(number));
                }
            }
        });
        return load;
    }

    private void send(KafkaProducer<String, String> producer, String topic, int partition, String value) {
        var send = history.invoke(partition, value);
        var _ = producer.send(new ProducerRecord<>(topic, partition, null, value), (answer, failure) -> {
            if (failure == null) {
                history.acknowledge(send, answer.hasOffset() ? OptionalLong.of(answer.offset()) : OptionalLong.empty());
            } else {
                threads.fail(failure);
            }
        });
    }

    /// How many records there are, the last of them not yet acknowledged.
    long sent() {
        return sent;
    }

    /// Waits until each record is acknowledged. Returns how many there are.
    long finish() {
        threads.finish();
        return sent;
    }

    @Override
    public void close() {
        threads.close();
    }
}
