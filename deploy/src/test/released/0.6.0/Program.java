import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.GroupSeek;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Partitioner;
import io.weirlog.client.ProducerInterceptor;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.SeekTo;
import io.weirlog.client.SendCallback;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.record.Compression;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMetadata;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/// A program of the users of version 0.6.0: it does what the manual shows, and prints what came of it. It is
/// compiled against the released client and must never change.
public final class Program {
    private static final PartitionRef FIRST = new PartitionRef("orders", 0);

    private Program() {}

    public static void main(String[] arguments) throws Exception {
        try (var client = WeirlogClient.builder()
                .clientId("program")
                .bootstrap(arguments[0])
                .token(System.getenv("WEIRLOG_TOKEN"))
                .build()) {
            administer(client);
            write(client);
            read(client);
            share(client);
            work(client);
            register(client);
            fail(client);
            client.admin().deleteTopic("orders");
            System.out.println("topics left: "
                    + client.admin().listTopics().stream()
                            .filter(topic -> topic.name().equals("orders"))
                            .count());
        }
    }

    private static void administer(WeirlogClient client) {
        var created = client.admin().createTopic(new NewTopic("orders", 2, 1, Map.of("retention.ms", "86400000")));
        System.out.println(
                "created " + created.name() + " with " + created.partitions().size());
        client.admin().alterTopic("orders", Map.of("retention.ms", "3600000"), Set.of());
        System.out.println("partitions: "
                + client.admin().createPartitions("orders", 3).partitions().size());
        client.admin().describeTopic("orders").configs().stream()
                .filter(config -> config.overridden())
                .forEach(config -> System.out.println(config.key() + "=" + config.value()));
        System.out.println(
                "brokers: " + client.admin().describeCluster().brokers().size());
        System.out.println("problems: " + client.admin().checkHealth().size());
        System.out.println(
                "controllers: " + client.controllers().describe().controllers().size());
        System.out.println("moves: " + client.reassignments().ongoing().size());
    }

    private static void write(WeirlogClient client) throws Exception {
        var tagging = new ProducerInterceptor() {
            @Override
            public ProducerRecord onSend(ProducerRecord record) {
                return record.withHeader("sent-by", "shop-1".getBytes(StandardCharsets.UTF_8));
            }
        };
        var options = ProducerOptions.builder()
                .compression(Compression.LZ4)
                .linger(Duration.ofMillis(20))
                .deliveryTimeout(Duration.ofSeconds(30))
                .partitioner((record, partitions) -> record.key() == null
                        ? OptionalInt.of(0)
                        : Partitioner.keyHash().partition(record, partitions))
                .interceptors(tagging)
                .build();
        try (var producer = client.producer(options)) {
            for (int i = 0; i < 9; i++) {
                producer.send("orders", "order " + i);
            }
            var acknowledged = new CompletableFuture<String>();
            producer.send(ProducerRecord.of("orders", "ann", "a lamp").toPartition(1), new SendCallback() {
                @Override
                public void onAcknowledged(Acknowledgement ack) {
                    acknowledged.complete(
                            "written to " + ack.partition() + "@" + ack.offset().getAsLong());
                }

                @Override
                public void onFailed(WeirlogException failure) {
                    acknowledged.complete(failure.outcome() + ": " + failure.getMessage());
                }
            });
            producer.flush(Duration.ofSeconds(30));
            System.out.println(acknowledged.get());
            System.out.println(
                    "then " + producer.send("orders", "the last").join().offset());
        }
    }

    private static void read(WeirlogClient client) {
        var options = ConsumerOptions.builder()
                .topic("orders")
                .start(StartAt.earliest())
                .build();
        try (var consumer = client.consumer(options)) {
            var seen = new TreeSet<String>();
            while (!consumer.caughtUp()) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> seen.add(record.partitionRef() + "@" + record.offset() + " "
                                + record.valueText().orElse("") + " "
                                + record.headers().get(0).key()));
            }
            seen.forEach(System.out::println);
            consumer.seek(FIRST, StartAt.offset(9));
            var again = consumer.poll(Duration.ofSeconds(30));
            System.out.println("after a seek: " + again.get(0).valueText().orElse(""));
        }
        client.admin()
                .listOffsets(List.of(FIRST), StartAt.latest())
                .forEach(end -> System.out.println("end: " + end.offset()));
    }

    private static void share(WeirlogClient client) {
        var assigned = new TreeSet<PartitionRef>();
        var listener = new RebalanceListener() {
            @Override
            public void onAssigned(GroupConsumer consumer, Set<PartitionRef> partitions) {
                assigned.addAll(partitions);
            }
        };
        var options = GroupOptions.builder("billing")
                .topicPattern("orders|returns-.*")
                .manualCommits()
                .listener(listener)
                .build();
        try (var consumer = client.groupConsumer(options)) {
            int seen = 0;
            while (seen < 11) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    consumer.commit(Map.of(
                            record.partitionRef(), GroupPosition.after(record).withNote("billed")));
                    seen++;
                }
            }
        }
        System.out.println("assigned " + assigned);
        new TreeMap<>(client.groups().committed("billing"))
                .forEach((partition, position) -> System.out.println(
                        "committed " + partition + ": " + position.nextOffset() + ", " + position.note()));
        client.groups().seek("billing", List.of(GroupSeek.topic("orders", SeekTo.position(StartAt.earliest()))));
        System.out.println("after a seek "
                + client.groups().committed("billing").get(FIRST).nextOffset());
        client.groups().delete("billing");
    }

    private static void work(WeirlogClient client) throws InterruptedException {
        client.admin().createTopic(NewTopic.named("images").withPartitions(1));
        var queues = client.queues();
        queues.create(
                "images",
                Map.of(),
                QueueSettings.builder().maxAttempts(3).deadTopic("").build());
        System.out.println("attempts: " + queues.describe("images").settings().maxAttempts());
        try (var producer = client.transactions("uploads")) {
            producer.run(transaction -> transaction.send(ProducerRecord.of("images", "cat.png")));
        }
        var taken = queues.take("images", 1, Duration.ofSeconds(30)).get(0);
        System.out.println("taken: " + taken.text());
        queues.settle(taken, JobResult.done());

        queues.put(List.of(ProducerRecord.of("images", "dog.png")), Duration.ofMillis(100));
        var attempts = new CountDownLatch(2);
        var worker = client.worker("images", job -> {
            System.out.println("job: " + job.text() + " in attempt " + job.attempt());
            attempts.countDown();
            return job.attempt() == 1 ? JobResult.retry("busy", Duration.ofMillis(10)) : JobResult.done();
        });
        try (worker) {
            attempts.await();
        }
        queues.delete("images");
        client.admin().deleteTopic("images");
    }

    private static void register(WeirlogClient client) {
        var schemas = client.schemas();
        var order = SchemaDefinition.newBuilder()
                .setText("{\"type\": \"record\", \"name\": \"Order\", \"fields\": []}")
                .setMetadata(SchemaMetadata.newBuilder().putProperties("team", "web"));
        int id = schemas.register("orders-value", order.build()).getId();
        System.out.println(
                "metadata: " + schemas.get(id).getSchema().getMetadata().getPropertiesMap());
        schemas.delete("orders-value", OptionalInt.empty(), false);
        schemas.delete("orders-value", OptionalInt.empty(), true);
    }

    private static void fail(WeirlogClient client) {
        try {
            client.admin().describeTopic("nowhere");
        } catch (WeirlogException e) {
            System.out.println(e.code() + " " + (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) + " "
                    + e.metadata().get("topic"));
        }
    }
}
