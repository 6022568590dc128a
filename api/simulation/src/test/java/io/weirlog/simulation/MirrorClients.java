package io.weirlog.simulation;

import static io.weirlog.simulation.MirrorTrait.MIRROR;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_COMPACTION;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_DELAYS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_DELETIONS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_GROUP;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_QUEUE;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_SCHEMAS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_TRANSACTIONS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_TRASH;
import static io.weirlog.simulation.MirrorTrait.SITE_LOSSES;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.Compression;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.Header;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.TransactionServiceGrpc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// The programs that use a primary, in one process. They repeat no write, so each value is written at most once.
final class MirrorClients {
    static final String PLAIN = "plain";
    static final String KEYED = "keyed";
    static final String BRIEF = "brief";
    static final String FRAIL = "frail";
    static final String TYPED = "typed";
    static final String DECLINED = "declined";
    static final String SCHEMA_PREFIX = "Shape";
    static final String SHARED_SUBJECT = "shared";
    static final long TRANSACTION_MILLIS = 1_500;

    private static final int KEYS = 4;
    private static final List<Compression> CODECS =
            List.of(Compression.COMPRESSION_NONE, Compression.COMPRESSION_NONE, Compression.COMPRESSION_LZ4);

    private final MirrorSim sim;
    private final MirrorSite site;
    private final VirtualProcess process;
    private final Random random;
    private final long paceMicros;
    private boolean writes = true;

    /// Starts the programs.
    MirrorClients(MirrorSim sim, MirrorSite site, boolean withWorkers) {
        this.sim = sim;
        this.site = site;
        this.process = sim.start("clients of " + site);
        this.random = process.random();
        this.paceMicros = random.nextLong(100_000, 400_000);
        write(MIRROR, 1, this::append);
        write(MIRRORED_COMPACTION, 1, () -> append(KEYED));
        write(SITE_LOSSES, 1, () -> append(FRAIL));
        write(MIRRORED_GROUP, 2, () -> append(MirrorWorkers.INPUT));
        write(MIRRORED_QUEUE, 2, this::put);
        write(MIRRORED_TRANSACTIONS, 3, this::transact);
        write(MIRRORED_SCHEMAS, 4, this::appendTyped);
        if (withWorkers) {
            var workers = new MirrorWorkers(sim, site, random);
            repeat(MIRRORED_GROUP, 1 + random.nextInt(4), workers::readAsGroup);
            repeat(MIRRORED_QUEUE, 1 + random.nextInt(4), workers::workJobs);
        }
    }

    /// Returns the topics that a run begins with, and their configs.
    static Map<String, Map<String, String>> topics(MirrorSim sim) {
        var topics = new TreeMap<String, Map<String, String>>(Map.of(PLAIN, Map.of()));
        if (sim.has(MIRRORED_COMPACTION)) {
            topics.put(
                    KEYED,
                    Map.of(
                            TopicConfigs.CLEANUP_POLICY, "compact",
                            TopicConfigs.SEGMENT_MS, "300",
                            TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "0.01",
                            TopicConfigs.DELETE_RETENTION_MS,
                                    Integer.toString(sim.random.nextBoolean() ? 300 : 3_000)));
        }
        if (sim.has(MIRRORED_DELETIONS)) {
            topics.put(BRIEF, Map.of(TopicConfigs.RETENTION_MS, "400", TopicConfigs.SEGMENT_MS, "300"));
        }
        if (sim.has(SITE_LOSSES)) {
            topics.put(
                    FRAIL,
                    Map.of(TopicConfigs.DURABILITY, "page-cache", TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, "true"));
        }
        if (sim.has(MIRRORED_GROUP)) {
            topics.put(MirrorWorkers.INPUT, Map.of());
            topics.put(MirrorWorkers.RESULTS, Map.of());
        }
        if (sim.has(MIRRORED_QUEUE)) {
            topics.put(
                    MirrorWorkers.JOBS,
                    sim.has(MIRRORED_DELETIONS) ? Map.of(TopicConfigs.RETENTION_QUEUE, MirrorWorkers.QUEUE) : Map.of());
            topics.put(MirrorWorkers.RESULTS, Map.of());
        }
        if (sim.has(MIRRORED_SCHEMAS)) {
            topics.put(TYPED, Map.of());
        }
        if (sim.has(MIRRORED_TRASH)) {
            topics.put(MirrorAdmin.UNDONE, Map.of());
        }
        if (sim.has(MirrorTrait.MIRRORED_ARCHIVE)) {
            var declined = Map.of(TopicConfigs.REMOTE_STORAGE_ENABLE, "false");
            topics.put(DECLINED, declined);
            // The archive would bring back what the faults take from this topic.
            topics.computeIfPresent(FRAIL, (_, configs) -> {
                var both = new TreeMap<>(configs);
                both.putAll(declined);
                return both;
            });
        }
        return topics;
    }

    /// Only the workers go on.
    void stopWriting() {
        writes = false;
    }

    void kill() {
        process.kill();
    }

    private void write(MirrorTrait trait, int slowness, Runnable step) {
        repeat(trait, slowness, () -> {
            if (writes) {
                step.run();
            }
        });
    }

    private void repeat(MirrorTrait trait, int slowness, Runnable step) {
        if (sim.has(trait)) {
            process.spawn(() -> {
                while (true) {
                    process.sleep(random.nextLong(slowness * paceMicros));
                    step.run();
                }
            });
        }
    }

    /// Writes to any topic that has no writer of its own.
    private void append() {
        var taken = Set.of(KEYED, FRAIL, TYPED, MirrorWorkers.INPUT, MirrorWorkers.JOBS, MirrorWorkers.RESULTS);
        var free = site.living().filter(topic -> !taken.contains(topic.name)).toList();
        append(free.get(random.nextInt(free.size())).name);
    }

    private void append(String topic) {
        var request = SomeRequests.appendOf(topic, partitionOf(topic), records(topic))
                .setCompression(CODECS.get(random.nextInt(CODECS.size())));
        site.call(ProducerServiceGrpc.getAppendMethod(), request.build());
    }

    private int partitionOf(String topic) {
        return random.nextInt(site.topic(topic).map(found -> found.logs.size()).orElse(1));
    }

    /// Rare keys give a tombstone the time to expire.
    private RecordList records(String topic) {
        var records = RecordList.newBuilder();
        for (var left = 1 + random.nextInt(3); left > 0; left--) {
            var value = ByteString.copyFromUtf8(sim.newName("v"));
            var record = records.addRecordsBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + random.nextInt(random.nextBoolean() ? KEYS : 4 * KEYS)))
                    .addHeaders(Header.newBuilder().setKey("origin").setValue(value));
            if (!topic.equals(KEYED) || random.nextInt(3) > 0) {
                record.setValue(value);
            }
        }
        return records.build();
    }

    private void put() {
        var records = records(MirrorWorkers.JOBS).getRecordsList();
        var request = PutRequest.newBuilder().setTopic(MirrorWorkers.JOBS).addAllRecords(records);
        if (sim.has(MIRRORED_DELAYS) && random.nextBoolean()) {
            request.setDelay(MirrorWorkers.millis(random.nextLong(100, sim.delayMillisMax())));
        }
        if (site.call(QueueServiceGrpc.getPutMethod(), request.build()).isPresent() && request.hasDelay()) {
            records.forEach(
                    record -> sim.oracle.work.put(site, record.getValue().toStringUtf8()));
        }
    }

    /// Commits, aborts or abandons a transaction over several topics. The next one fences an abandoned one.
    private void transact() {
        var id = "writer-" + random.nextInt(2);
        var init = InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeout(MirrorWorkers.millis(TRANSACTION_MILLIS));
        var producer = site.call(TransactionServiceGrpc.getInitTransactionsMethod(), init.build());
        if (producer.isEmpty()) {
            return;
        }
        var isWhole = true;
        for (var topic : List.of(PLAIN, KEYED, MirrorWorkers.INPUT, MirrorWorkers.JOBS)) {
            if (site.topic(topic).isPresent() && (topic.equals(PLAIN) || random.nextBoolean())) {
                var request = SomeRequests.transactionalAppend(topic, records(topic), id, producer.get()).toBuilder()
                        .setPartition(partitionOf(topic));
                isWhole &= site.call(ProducerServiceGrpc.getAppendMethod(), request.build())
                        .isPresent();
                process.sleep(random.nextLong(paceMicros / 2));
            }
        }
        var end =
                SomeRequests.commitTransaction(
                        id, producer.get().getProducerId(), producer.get().getProducerEpoch())
                        .toBuilder();
        if (!isWhole || random.nextInt(3) == 0) {
            end.setOutcome(TransactionOutcome.TRANSACTION_OUTCOME_ABORT);
        }
        if (random.nextInt(12) > 0) {
            site.call(TransactionServiceGrpc.getEndTransactionMethod(), end.build());
        }
    }

    /// Registers a schema, and at once writes a record with its id. The record's key is the subject.
    private void appendTyped() {
        var name = sim.newName(SCHEMA_PREFIX) + "x";
        var subject = random.nextInt(4) == 0 ? SHARED_SUBJECT : sim.newName("subject");
        var schema = SchemaDefinition.newBuilder()
                .setType(SchemaType.SCHEMA_TYPE_AVRO)
                .setText(
                        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\",\"default\":0}]}"
                                .formatted(name));
        var register = RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema);
        site.call(SchemaServiceGrpc.getRegisterSchemaMethod(), register.build()).ifPresent(registered -> {
            var prefix =
                    ByteBuffer.allocate(5).putInt(1, registered.getVersion().getId());
            var record = Record.newBuilder()
                    .setKey(ByteString.copyFromUtf8(subject))
                    .setValue(ByteString.copyFrom(prefix).concat(ByteString.copyFromUtf8(name)));
            site.call(
                    ProducerServiceGrpc.getAppendMethod(),
                    SomeRequests.appendRequest(TYPED, 0, SomeRequests.listOf(record)));
        });
    }

    static void deleteRecords(MirrorSite site, String topic, int partition, long before) {
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(topic).setPartition(partition).setOffset(before);
        site.call(AdminServiceGrpc.getDeleteRecordsMethod(), request.build());
    }
}
