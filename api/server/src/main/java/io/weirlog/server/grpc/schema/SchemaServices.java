package io.weirlog.server.grpc.schema;

import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.internal.v1.AskRegistryRequest;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.internal.v1.RegistryVitals;
import io.weirlog.internal.v1.SchemaCoordinatorServiceGrpc;
import io.weirlog.memory.FixedPool;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.CoordinatorPartitions;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.schema.SchemaArchiver;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.server.schema.SchemaCalls;
import io.weirlog.server.schema.SchemaIds;
import io.weirlog.server.schema.SchemaKind;
import io.weirlog.server.schema.SchemaLosses;
import io.weirlog.server.schema.SchemaRegistry;
import io.weirlog.server.schema.SchemaWork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Wires the schema registry. Every broker can coordinate it, but only one with `schemas.port` serves clients. It
/// starts no thread, and creates no topic before the first call.
public final class SchemaServices implements AutoCloseable {
    private static final int LARGEST_SUBJECTS = 5;

    private final long bytesMax;
    private final SchemaKind kind;
    private final Coordinators<AskRegistryRequest, AskRegistryResponse> coordinators;
    private final CoordinatorCalls<AskRegistryRequest, AskRegistryResponse> routes;
    private final SchemaCalls calls;
    private final SchemaCache cache;
    private final SchemaArchiver archiver;
    private final SchemaApi api;

    /// The parts of the broker that the registry uses.
    ///
    /// @param executor runs blocking tasks
    public record Broker(
            TopicLookup topics,
            ReplicaManager partitions,
            MetadataClient metadata,
            TopicOpenings openings,
            Relay relay,
            Executor executor,
            Optional<SchemaArchiver.Folder> archive) {}

    public SchemaServices(NodeConfig.Schemas config, LiveConfig live, Broker broker, MeterRegistry meters) {
        var topics = broker.topics();
        var executor = broker.executor();
        bytesMax = config.bytesMax();
        kind = new SchemaKind(
                bytesMax,
                new SchemaIds(topics::image, broker.metadata(), broker.archive(), live.clock()),
                topics::image);
        var partitions = CoordinatorPartitions.of(broker.partitions());
        coordinators = new Coordinators<>(
                topics.self(),
                kind,
                new Coordinators.Dependencies(
                        partitions,
                        executor,
                        broker.relay().timers(),
                        broker.partitions().account(),
                        topics::image,
                        topics::surelyNewest));
        var creation = new TopicCreation(kind.topic(), topics, broker.metadata(), broker.openings()::await, executor);
        routes = new CoordinatorCalls<>(topics, coordinators, creation, broker.relay(), RelayedRpc.SCHEMAS, executor);
        calls = new SchemaCalls(topics, routes);
        archiver = new SchemaArchiver(
                new SchemaArchiver.Ports(topics, calls, routes, broker.relay(), executor), broker.archive(), config);
        var work = new SchemaWork(config.port().isPresent(), executor);
        cache = new SchemaCache(broker.partitions().account(), calls, work, FixedPool.SCHEMA_CACHE.bytesMax());
        api = new SchemaApi(work.isOn(), calls, new SchemaRegistry(calls, work, cache));
        gauge("weirlog.schemas.stored", "The schemas in the registry", kind::schemas, meters);
        gauge("weirlog.schemas.used.bytes", "The size of the registry's state", kind::bytes, meters);
        gauge("weirlog.schemas.limit.bytes", "The limit on the registry's state", config::bytesMax, meters);
    }

    /// Only the coordinator reports a value, so the sum over all brokers is right.
    private void gauge(String name, String description, Supplier<Number> value, MeterRegistry meters) {
        Gauge.builder(name, () -> coordinators.partitions().isEmpty() ? 0 : value.get())
                .description(description)
                .register(meters);
    }

    /// Returns the registry's size if this broker coordinates it. Only a registry that is half full sorts its subjects.
    public RegistryVitals vitals() {
        var vitals = RegistryVitals.newBuilder();
        if (!coordinators.partitions().isEmpty()) {
            vitals.setUsedBytes(kind.bytes()).setLimitBytes(bytesMax);
            if (vitals.getUsedBytes() > bytesMax / 2) {
                kind.sizes()
                        .largest(LARGEST_SUBJECTS)
                        .forEach(subject -> vitals.addLargestSubjectsBuilder()
                                .setSubject(subject.getKey())
                                .setSizeBytes(subject.getValue()));
            }
        }
        return vitals.build();
    }

    /// Returns the bytes of each prefix with a quota if this broker coordinates the registry.
    public Map<String, Long> quotaUse() {
        return coordinators.partitions().isEmpty()
                ? Map.of()
                : kind.quotas().keySet().stream().collect(Collectors.toMap(prefix -> prefix, kind.sizes()::ofPrefix));
    }

    public SchemaArchiver archiver() {
        return archiver;
    }

    public SchemaCache cache() {
        return cache;
    }

    public ServerServiceDefinition definition() {
        return api.definition();
    }

    /// The service for other brokers.
    public ServerServiceDefinition relayedDefinition() {
        var service = new ServiceBuilder(SchemaCoordinatorServiceGrpc.getServiceDescriptor());
        return routes.serveHere(archiver.serve(service), List.of(SchemaCalls.ASK))
                .build();
    }

    public List<MetadataListener> listeners() {
        return List.of(coordinators, new SchemaLosses(cache));
    }

    @Override
    public void close() {
        calls.close();
        coordinators.close();
    }
}
