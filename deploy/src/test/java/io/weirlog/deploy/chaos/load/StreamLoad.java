package io.weirlog.deploy.chaos.load;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/// Idempotent writers, a reader, and groups of every client share one topic, which may get more partitions.
final class StreamLoad extends Load {
    static final String TOPIC = "load-stream";

    private static final Duration WRITE_PAUSE = Duration.ofMillis(250);
    private static final Duration COMMIT_PAUSE = Duration.ofMillis(1200);
    /// Each group's second member is replaced this often, so that rebalances meet faults.
    private static final long VISIT_MILLIS = 40_000;

    private interface Member {
        void run(Group group, String name, BooleanSupplier stays);
    }

    private final List<Library> libraries;
    private final List<LibraryProcess> processes = new ArrayList<>();
    private final List<Sends> producers = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private volatile int partitions = PARTITIONS;

    StreamLoad(Target target, Recorder recorder, List<Library> libraries) {
        super(target, recorder, target.connectWithScram());
        this.libraries = libraries;
    }

    @Override
    void create() {
        createTopic(TOPIC, PARTITIONS, Map.of("segment.bytes", "262144"));
    }

    @Override
    void start() {
        startWriters();
        var reader = recorder.lane("grpc-reader", Activity.READS, 0);
        readers.start(reader.client(), () -> follow(reader));
        startGroup("grpc-group", this::readGrpc);
        startGroup(
                "kafka-classic-group",
                (group, name, stays) -> readKafka(
                        Map.of("group.id", group.id(), "session.timeout.ms", 10_000, "heartbeat.interval.ms", 1000),
                        group,
                        name,
                        stays));
        startGroup(
                "kafka-consumer-group",
                (group, name, stays) ->
                        readKafka(Map.of("group.id", group.id(), "group.protocol", "consumer"), group, name, stays));
        for (var library : libraries) {
            var name = library.label();
            var process = new LibraryProcess(
                    library, target, recorder, newSends(name + "-writer"), newGroup(name + "-group"));
            processes.add(process);
            writers.start(name + "-writer", () -> process.sendNext(partitions));
        }
        var lane = recorder.lane("end-lister", Activity.LOOKUPS, 0);
        writers.start(lane.client(), () -> listEnds(lane));
    }

    private Sends newSends(String name) {
        producers.add(new Sends(recorder, name));
        return producers.getLast();
    }

    private Group newGroup(String name) {
        groups.add(new Group(recorder, name));
        return groups.getLast();
    }

    private void startWriters() {
        var grpc = newSends("grpc-writer");
        writers.start("grpc-writer", () -> {
            try (var producer = client.producer(Target.PRODUCER)) {
                writers.repeat(WRITE_PAUSE, () -> grpc.sendNext(producer, TOPIC, partitions));
            }
        });
        var kafka = newSends("kafka-writer");
        writers.start("kafka-writer", () -> {
            try (var producer = target.kafkaProducer(target.kafkaScram())) {
                while (writers.goesOnAfter(PAUSE)) {
                    kafka.sendNext(producer, TOPIC, partitions);
                }
            }
        });
    }

    /// One consumer without a group reads the first partitions through the whole run.
    private void follow(Lane lane) {
        var options = ConsumerOptions.builder();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            options.partition(TOPIC, partition, StartAt.earliest());
            recorder.add(new Entry.Positioned(lane.client(), partition, 0));
        }
        try (var consumer = client.consumer(options.build())) {
            readers.repeat(
                    WRITE_PAUSE,
                    () -> consumer.poll(Target.POLL).stream().map(Rows::of).forEach(row -> {
                        recorder.add(new Entry.Polled(
                                lane.client(),
                                row.partition(),
                                row.offset(),
                                row.item().value()));
                        recorder.received(lane, row.item());
                    }));
        }
    }

    private void startGroup(String name, Member member) {
        var group = newGroup(name);
        readers.start(name + "-1", () -> member.run(group, name + "-1", () -> true));
        readers.start(name + "-2", () -> {
            long endMillis = recorder.now() + VISIT_MILLIS;
            member.run(group, name + "-2", () -> recorder.now() < endMillis);
        });
    }

    private void readGrpc(Group group, String name, BooleanSupplier stays) {
        var options = GroupOptions.builder(group.id())
                .topic(TOPIC)
                .manualCommits()
                .listener(new RebalanceListener() {
                    @Override
                    public void onAssigned(GroupConsumer consumer, Set<PartitionRef> assigned) {
                        assigned.forEach(partition -> group.assigned(name, partition.partition()));
                    }
                });
        try (var consumer = client.groupConsumer(options.build())) {
            readers.repeatWhile(stays, COMMIT_PAUSE, () -> {
                var rows = consumer.poll(Target.POLL).stream().map(Rows::of).toList();
                group.process(name, rows, offsets -> {
                    var positions = new HashMap<PartitionRef, GroupPosition>();
                    offsets.forEach((partition, next) ->
                            positions.put(new PartitionRef(TOPIC, partition), GroupPosition.of(next)));
                    consumer.commit(positions);
                });
            });
        }
    }

    private void readKafka(Map<String, Object> configs, Group group, String name, BooleanSupplier stays) {
        try (var consumer = target.kafkaConsumer(configs)) {
            consumer.subscribe(List.of(TOPIC), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
                    assigned.forEach(partition -> group.assigned(name, partition.partition()));
                }

                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
                    // Each poll's records are committed before the next poll.
                }
            });
            // A failed poll ends the session: Kafka's consumer never fetches a damaged batch again.
            while (stays.getAsBoolean() && readers.goesOnAfter(COMMIT_PAUSE)) {
                var records = consumer.poll(Target.POLL);
                var rows = new ArrayList<Row>();
                records.forEach(record -> rows.add(Rows.of(record)));
                readers.attempt(() -> group.process(name, rows, _ -> consumer.commitSync(records.nextOffsets())));
            }
        }
    }

    /// The answer also tells the writers of new partitions.
    private void listEnds(Lane lane) {
        int known = partitions;
        recorder.waitsSince(lane, recorder.now());
        IntStream.range(0, known).forEach(partition -> recorder.add(new Entry.EndInvoked(lane.client(), partition)));
        var ends = client.admin().listOffsets(TOPIC, StartAt.latest());
        for (var end : ends) {
            if (end.partition().partition() < known) {
                recorder.add(new Entry.EndListed(
                        lane.client(), end.partition().partition(), end.offset().orElseThrow()));
            }
        }
        partitions = Math.max(known, ends.size());
        recorder.succeeded(lane, recorder.now());
    }

    @Override
    void conclude() {
        await("the answers to all sends", () -> producers.stream().allMatch(Sends::areAnswered));
        var rows = readAll(TOPIC);
        await(
                "the groups to reach the end",
                () -> groups.stream().allMatch(group -> rows.stream().allMatch(group::hasReached)));
        rows.forEach(row -> recorder.add(
                new Entry.FinalRead(row.partition(), row.offset(), row.item().value())));
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            processes.forEach(LibraryProcess::close);
        }
    }
}
