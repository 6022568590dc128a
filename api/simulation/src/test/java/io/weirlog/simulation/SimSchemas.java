package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSchemaVersionsResponse;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Clients that register, delete and look up schemas at all brokers. [SchemaOracle] judges the answers.
///
/// Each schema is an Avro enum with its first symbols, so a subject's default level lets their number only grow. The
/// versions of `user` are records that reference one of `lib`. Only these two subjects have deletions.
final class SimSchemas implements Activity {
    static final String KEPT = "kept-";

    private static final TopicId TOPIC = new TopicId(new UUID(9, 1));
    private static final int CLIENTS = 3;

    final SchemaOracle oracle;

    private final ClusterSim cluster;
    private final SimCaller caller;
    private final Random random;

    /// For each replica of the registry, the last time at which it had all acknowledged schemas.
    private final Map<BrokerId, Long> completeUntilMillis = new HashMap<>();

    /// The metadata index of the last loss. A broker that has not applied it may still follow the former leader.
    private long lossIndex;

    private int symbols = 1;
    private int laterSubjects;
    private boolean stopped;
    private int running;

    SimSchemas(ClusterSim cluster) {
        this.cluster = cluster;
        this.oracle = new SchemaOracle(cluster.world);
        this.random = cluster.world.random("schemas");
        this.caller = new SimCaller(cluster, random);
    }

    /// Small segments let the cleaner run.
    @Override
    public void setUp() {
        if (!cluster.plan.rollsBack()) {
            new SimInternalTopic(cluster, InternalTopics.SCHEMAS, TOPIC)
                    .create(1, 3, Map.of(TopicConfigs.DURABILITY, Durability.FSYNC.configValue()));
        }
    }

    private Optional<TopicImage> topic() {
        return MetadataImage.of(cluster.metadata.latest()).topic(InternalTopics.SCHEMAS);
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return topic().filter(topic -> topic.id().equals(TOPIC)).stream().map(_ -> new TopicPartition(TOPIC, 0));
    }

    @Override
    public void start() {
        running = CLIENTS;
        IntStream.range(0, CLIENTS).forEach(_ -> cluster.clients.spawn(this::work));
        electIfLeaderless();
    }

    /// Tells the oracle which schemas an unclean election puts at risk: those that its leader may lack.
    void committed(MetadataState state, List<MetadataEvent> events) {
        topic().ifPresent(topic -> {
            var partition = topic.partitions().getFirst();
            var isUnclean = events.stream()
                    .anyMatch(event -> event instanceof MetadataEvent.PartitionChanged change
                            && change.topicId().equals(topic.id())
                            && change.election()
                                    .filter(election -> !election.clean())
                                    .isPresent());
            // Brokers that create the topic during an outage give it too few replicas to survive a wiped disk.
            if (isUnclean || (partition.settledReplicas().size() < 3 && cluster.hasWiped())) {
                lossIndex = state.index();
                oracle.mayLoseSince(partition
                        .leader()
                        .filter(_ -> disksKeepRecords())
                        .map(completeUntilMillis::get)
                        .map(millis -> Math.min(millis, cluster.world.nowMillis()))
                        .orElse(0L));
            }
            completeUntilMillis.keySet().retainAll(partition.replicas());
            completeUntilMillis.replaceAll((_, millis) -> Math.min(millis, cluster.world.nowMillis()));
            Stream.concat(partition.inSyncReplicas().stream(), partition.eligibleLeaderReplicas().stream())
                    .forEach(replica -> completeUntilMillis.put(replica, Long.MAX_VALUE));
        });
    }

    private boolean disksKeepRecords() {
        var plan = cluster.plan;
        return !cluster.hasWiped()
                && cluster.metadata.lost().isEmpty()
                && !plan.hasAny(Fault.LOSSES)
                && !plan.hasAny(EnumSet.of(Fault.DAMAGED_TAIL, Fault.BATCH_BITS));
    }

    /// Most uploads wait for the registry, so an operator resumes it even if that loses schemas.
    private void electIfLeaderless() {
        topic().ifPresent(topic -> {
            var partition = topic.partitions().getFirst();
            if (partition.leader().isPresent() && cluster.haveAllApplied(lossIndex)) {
                oracle.endLosses();
            }
            boolean isImpatient = cluster.plan.unclean()
                    && !cluster.isCalm()
                    && !partition.review().isPending();
            if (partition.leader().isEmpty() && (isImpatient || cluster.isLeftWithoutReplicas(partition))) {
                cluster.world.count("schemas: unclean election");
                cluster.metadata.propose(
                        new MetadataCommand.ElectLeaders(
                                cluster.metadata.newRequest(),
                                ElectionKind.UNCLEAN,
                                List.of(new TopicPartition(topic.id(), 0))),
                        _ -> {});
            }
        });
        cluster.world.after(200_000, this::electIfLeaderless);
    }

    private void work() {
        for (; !stopped; caller.pause(250_000)) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> register(caller, KEPT + random.nextInt(2), enumeration(anySize()));
                case 3 -> register(caller, "lib", enumeration(anySize()));
                case 4 -> register(caller, "user", user());
                case 5 -> delete();
                case 6 -> list(caller);
                default -> oracle.anyKept(random).ifPresent(id -> get(caller, id));
            }
        }
        running--;
    }

    private int anySize() {
        symbols += random.nextInt(2);
        return Math.max(1, symbols - random.nextInt(3));
    }

    private static SchemaDefinition enumeration(int size) {
        var names = IntStream.range(0, size).mapToObj(i -> "'S" + i + "'").collect(Collectors.joining(","));
        return avro("{'type':'enum','name':'E','symbols':[" + names + "]}").build();
    }

    private static SchemaDefinition user() {
        return avro("{'type':'record','name':'U','fields':[{'name':'e','type':'E'}]}")
                .addReferences(SchemaReference.newBuilder().setName("E").setSubject("lib"))
                .build();
    }

    private static SchemaDefinition.Builder avro(String text) {
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
    }

    private Optional<SchemaVersion> register(SimCaller client, String subject, SchemaDefinition schema) {
        var request = RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema);
        var requestedMillis = cluster.world.nowMillis();
        return client.call(SchemaServiceGrpc.getRegisterSchemaMethod(), request.build())
                .map(response -> {
                    var version = response.getVersion();
                    oracle.saw(version);
                    if (subject.startsWith(KEPT) && client.cluster().isFirst()) {
                        var first = cluster.partitionIds().getFirst();
                        oracle.keep(version.getId(), requestedMillis, cluster.oracle.committedEnd(first));
                        cluster.world.tookEffect(Workload.SCHEMAS);
                        get(client, version.getId());
                    }
                    return version;
                });
    }

    private void delete() {
        var request = DeleteSchemasRequest.newBuilder()
                .setSubject(random.nextBoolean() ? "lib" : "user")
                .setPermanent(random.nextBoolean());
        caller.call(
                        SchemaServiceGrpc.getDeleteSchemasMethod(),
                        (random.nextBoolean() ? request.setLatest(true) : request.setWholeSubject(true)).build())
                .ifPresent(_ -> cluster.world.count("schemas: deletion"));
    }

    private void get(SimCaller client, int id) {
        var request = GetSchemaRequest.newBuilder().setId(id).setIncludeDependencies(true);
        var found = client.call(SchemaServiceGrpc.getGetSchemaMethod(), request.build(), problem -> {
            if (problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA) {
                oracle.missed(id);
            }
        });
        found.ifPresent(oracle::saw);
    }

    private Optional<List<SchemaVersion>> list(SimCaller client) {
        var request =
                ListSchemaVersionsRequest.newBuilder().setIncludeDeleted(true).setIncludeSchemas(true);
        var versions = client.call(SchemaServiceGrpc.getListSchemaVersionsMethod(), request.build())
                .map(ListSchemaVersionsResponse::getVersionsList);
        versions.ifPresent(oracle::sawAll);
        return versions;
    }

    @Override
    public void stop() {
        stopped = true;
        running++;
        cluster.clients.spawn(() -> {
            var kept = oracle.keptIds();
            var versions = list(caller);
            for (; versions.isEmpty(); versions = list(caller)) {
                caller.pause(250_000);
            }
            oracle.requireAll(kept, versions.get(), "S2");
            running--;
        });
    }

    @Override
    public Optional<String> unrest() {
        return running > 0
                ? Optional.of("the registry does not answer")
                : topic().flatMap(topic -> new SimInternalTopic(cluster, topic.name(), topic.id()).unrest());
    }

    /// S6: a restored cluster has each schema that was acknowledged before a record that can name it was committed.
    void checkRestored(SimSite site, OwedTopic topic, long disasterMillis) {
        oracle.requireAll(oracle.keptBefore(disasterMillis, topic.lastWithSchema), versionsAt(site), "S6");
        registerAt(site);
        cluster.world.count("schemas: restored");
    }

    /// Registers a new schema in a later cluster, whose id no other cluster of the run may have given out (S5).
    ///
    /// @return the id
    int registerAt(SimSite site) {
        var name = "later" + ++laterSubjects;
        var schema = avro("{'type':'fixed','name':'" + name + "','size':1}").build();
        return site.repeat("register a schema", () -> register(site.caller, name, schema))
                .getId();
    }

    List<SchemaVersion> versionsAt(SimSite site) {
        return site.repeat("list its schemas", () -> list(site.caller));
    }
}
