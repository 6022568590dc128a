import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.GroupSeek;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Partitioner;
import io.weirlog.client.ProducerInterceptor;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.SeekTo;
import io.weirlog.client.SendCallback;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.record.Compression;
import io.weirlog.v1.ErrorReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// A program of the released version's users: it does what the client's guide shows, and prints what came of it. It
/// is compiled against the released client and must never change.
public final class Program {
    private static final PartitionRef FIRST = new PartitionRef("orders", 0);

    private Program() {}

    public static void main(String[] arguments) throws Exception {
        try (var client = WeirlogClient.builder()
                .clientId("program")
                .bootstrap(arguments[0])
                .build()) {
            administer(client);
            write(client);
            read(client);
            share(client);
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

    private static void fail(WeirlogClient client) {
        try {
            client.admin().describeTopic("nowhere");
        } catch (WeirlogException e) {
            System.out.println(e.code() + " " + (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) + " "
                    + e.metadata().get("topic"));
        }
    }
}
