package io.weirlog.deploy.kubernetes;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes in rounds: each round sends its number to every partition, over gRPC and over Kafka's protocol. Between
/// rounds it answers the requests of [Load] on its input. The first failed write or wrong record ends it.
///
/// It has no nested classes, because the keys of the ConfigMap that carries it cannot contain a `$`.
public final class LoadProgram {
    private static final String GRPC = "load-grpc";
    private static final String KAFKA = "load-kafka";
    private static final String USER = "load";
    private static final String PASSWORD = "the password of the load";
    private static final Path AUTHORITY = Path.of("/tls/ca.crt");
    private static final Path ADMIN_TOKEN = Path.of("/admin/token");
    private static final int PARTITIONS = 3;
    private static final int ROUND_MILLIS = 500;
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final Map<String, Object> kafkaSettings = kafkaSettings();
    private final Producer grpc = connect().producer();
    private final KafkaProducer<String, String> kafka =
            new KafkaProducer<>(kafkaSettings, new StringSerializer(), new StringSerializer());
    private int rounds;
    private long roundNanosMax;

    private LoadProgram() {}

    public static void main(String... arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        prepare();
        new LoadProgram().run();
    }

    private static WeirlogClient.Builder builder() {
        var builder = WeirlogClient.builder().bootstrap("weirlog:7171").requestTimeout(DEADLINE);
        return Files.exists(AUTHORITY) ? builder.tls(TlsOptions.trusting(AUTHORITY)) : builder;
    }

    private static WeirlogClient connect() {
        return (Files.exists(ADMIN_TOKEN) ? builder().login(USER, PASSWORD.toCharArray()) : builder()).build();
    }

    /// The load has a user of its own, because tests replace the super user's token.
    private static void prepare() throws IOException {
        var hasLogins = Files.exists(ADMIN_TOKEN);
        try (var client =
                (hasLogins ? builder().token(Files.readString(ADMIN_TOKEN).strip()) : builder()).build()) {
            if (hasLogins) {
                var access = client.admin().access();
                access.createUser(USER, PASSWORD.toCharArray());
                var rule = AccessRule.allow(USER, AccessOperation.ALL, ResourceType.TOPIC, "load-*");
                access.alterRules(List.of(), List.of(rule), false);
            }
            for (var topic : List.of(GRPC, KAFKA)) {
                client.admin().createTopic(NewTopic.named(topic).withPartitions(PARTITIONS));
            }
        }
    }

    private static Map<String, Object> kafkaSettings() {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", "weirlog:9092");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.metrics.push", false);
        var protocol = "PLAINTEXT";
        if (Files.exists(AUTHORITY)) {
            protocol = "SSL";
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", AUTHORITY.toString());
        }
        if (Files.exists(ADMIN_TOKEN)) {
            protocol = "SASL_" + protocol;
            settings.put("sasl.mechanism", "SCRAM-SHA-256");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required" + " username=\"" + USER
                            + "\" password=\"" + PASSWORD + "\";");
        }
        settings.put("security.protocol", protocol);
        return settings;
    }

    private void run() throws InterruptedException, ExecutionException {
        var requests = new LinkedBlockingQueue<String>(1);
        Thread.ofPlatform().daemon().start(() -> {
            for (var line = IO.readln(); line != null; line = IO.readln()) {
                requests.add(line);
            }
            System.exit(0);
        });
        var isPaused = false;
        for (var answers = 0; ; ) {
            var request = requests.poll(ROUND_MILLIS, TimeUnit.MILLISECONDS);
            isPaused = isPaused ? !"resume".equals(request) : "pause".equals(request);
            if (!isPaused) {
                writeRound();
            }
            if ("verify".equals(request)) {
                readOverGrpc();
                readOverKafka();
            }
            if (request != null) {
                System.out.printf(
                        "answer %d: %d records on each protocol, longest wait %d ms%n",
                        ++answers, rounds * PARTITIONS, TimeUnit.NANOSECONDS.toMillis(roundNanosMax));
            }
        }
    }

    private void writeRound() throws InterruptedException, ExecutionException {
        var begunNanos = System.nanoTime();
        var value = Integer.toString(rounds);
        var writes = new ArrayList<Future<?>>();
        for (var partition = 0; partition < PARTITIONS; partition++) {
            writes.add(grpc.send(ProducerRecord.of(GRPC, value).toPartition(partition)));
            writes.add(kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(KAFKA, partition, "", value)));
        }
        for (var write : writes) {
            write.get();
        }
        // The first round includes the clients' start.
        roundNanosMax = rounds++ == 0 ? 0 : Math.max(roundNanosMax, System.nanoTime() - begunNanos);
    }

    /// Connects anew, as clients must after a restore.
    private void readOverGrpc() {
        var read = new int[PARTITIONS];
        try (var client = connect();
                var consumer = client.consumer(ConsumerOptions.builder()
                        .topic(GRPC)
                        .start(StartAt.earliest())
                        .build())) {
            pollToEnd(
                    GRPC,
                    read,
                    () -> consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> check(
                                    GRPC,
                                    read,
                                    record.partition(),
                                    record.valueText().orElse(""))));
        }
    }

    private void readOverKafka() {
        var read = new int[PARTITIONS];
        try (var consumer = new KafkaConsumer<>(kafkaSettings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition(KAFKA, index))
                    .toList());
            pollToEnd(
                    KAFKA,
                    read,
                    () -> consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> check(KAFKA, read, record.partition(), record.value())));
        }
    }

    private void pollToEnd(String topic, int[] read, Runnable poll) {
        var begunNanos = System.nanoTime();
        while (IntStream.of(read).anyMatch(count -> count < rounds)) {
            if (System.nanoTime() - begunNanos > DEADLINE.toNanos()) {
                throw new AssertionError(topic + " has " + IntStream.of(read).sum() + " of " + rounds * PARTITIONS);
            }
            poll.run();
        }
    }

    private static void check(String topic, int[] read, int partition, String value) {
        var expected = Integer.toString(read[partition]++);
        if (!value.equals(expected)) {
            throw new AssertionError(topic + "-" + partition + " has " + value + " in the place of " + expected);
        }
    }
}
