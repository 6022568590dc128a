package io.weirlog.deploy.chaos.load;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// One partition leaves the disks as soon as it is archived. Readers of both protocols jump to random offsets in it.
final class ArchiveLoad extends Load {
    static final String TOPIC = "load-archive";

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int RECORDS_PER_READ = 10;
    private static final Duration READ_PAUSE = Duration.ofSeconds(2);

    ArchiveLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    @Override
    void create() {
        createTopic(
                TOPIC,
                1,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "0", "segment.bytes", "4096"));
    }

    @Override
    void start() {
        var sends = new Sends(recorder, "grpc-writer");
        writers.start("grpc-writer", () -> {
            try (var producer = client.producer(Target.PRODUCER)) {
                writers.repeat(PAUSE, () -> sends.sendNext(producer, TOPIC, 1));
            }
        });
        var grpc = recorder.lane("grpc-reader", Activity.ARCHIVE, 0);
        readers.start(grpc.client(), () -> readers.repeat(READ_PAUSE, () -> readGrpc(grpc)));
        var kafka = recorder.lane("kafka-reader", Activity.ARCHIVE, 0);
        readers.start(kafka.client(), () -> readKafka(kafka));
        readers.start("local-start", this::watchLocalStart);
    }

    /// The log has at least as many offsets as acknowledgements.
    private long jump(Lane lane) {
        long offset = ThreadLocalRandom.current()
                .nextInt(Math.max(1, recorder.acknowledged().size()));
        recorder.add(new Entry.Positioned(lane.client(), 0, offset));
        recorder.waitsSince(lane, recorder.now());
        return offset;
    }

    private void readGrpc(Lane lane) {
        var options = ConsumerOptions.builder()
                .partition(TOPIC, 0, StartAt.offset(jump(lane)))
                .maxPollRecords(RECORDS_PER_READ)
                .bufferRecords(RECORDS_PER_READ);
        try (var consumer = client.consumer(options.build())) {
            polled(lane, consumer.poll(Target.TIMEOUT).stream().map(Rows::of).toList());
        }
    }

    private void readKafka(Lane lane) {
        try (var consumer =
                target.kafkaConsumer(Map.of("max.poll.records", RECORDS_PER_READ, "max.partition.fetch.bytes", 4096))) {
            consumer.assign(List.of(PARTITION));
            readers.repeat(READ_PAUSE, () -> {
                consumer.seek(PARTITION, jump(lane));
                polled(
                        lane,
                        consumer.poll(Target.TIMEOUT).records(PARTITION).stream()
                                .map(Rows::of)
                                .toList());
            });
        }
    }

    private void polled(Lane lane, List<Row> rows) {
        rows.forEach(row -> recorder.add(
                new Entry.Polled(lane.client(), 0, row.offset(), row.item().value())));
        if (!rows.isEmpty()) {
            recorder.succeeded(lane, recorder.now());
        }
    }

    private void watchLocalStart() {
        try (var admin = AdminClient.create(target.kafkaConfigs(Map.of()))) {
            readers.repeat(Duration.ofSeconds(3), () -> {
                var start = admin.listOffsets(Map.of(PARTITION, OffsetSpec.earliestLocal()))
                        .partitionResult(PARTITION);
                recorder.add(new Event.LocalStart(
                        0,
                        start.toCompletionStage().toCompletableFuture().join().offset()));
            });
        }
    }

    @Override
    void conclude() {
        readAll(TOPIC)
                .forEach(row -> recorder.add(
                        new Entry.FinalRead(0, row.offset(), row.item().value())));
    }
}
