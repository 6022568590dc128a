package io.weirlog.mirror.schemas;

import io.grpc.Channel;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSubjectsRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaSettings;
import io.weirlog.v1.SchemaVersion;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Gatherers;

/// The calls to a cluster's schema registry. They block, and its coordinator answers each with the newest state.
final class Registry implements VersionCopy.Source, VersionCopy.Target {
    /// The name that stands for the whole registry in its settings.
    static final String WHOLE = "";

    private final ServiceCalls calls;

    private Registry(ServiceCalls calls) {
        this.calls = calls;
    }

    /// Returns empty if no broker has `schemas.port`. Otherwise the cluster now has the topic `__schemas`.
    static Optional<Registry> of(Site site) {
        return at(site, site.services())
                .or(() -> site
                        .call(
                                ClusterServiceGrpc.getDescribeClusterMethod(),
                                DescribeClusterRequest.getDefaultInstance())
                        .getBrokersList()
                        .stream()
                        .filter(broker -> !broker.getFenced())
                        .flatMap(broker -> at(site, site.at(broker.getAddress())).stream())
                        .findFirst());
    }

    /// Works like [#of], but fails while a broker that may have `schemas.port` does not answer. Only a running broker
    /// reports its ports.
    static Optional<Registry> ofWholeCluster(Site site) {
        var registry = of(site);
        if (registry.isEmpty()) {
            var request = DescribeClusterRequest.newBuilder().setWithVersions(true);
            for (var broker : site.call(ClusterServiceGrpc.getDescribeClusterMethod(), request.build())
                    .getBrokersList()) {
                if (!broker.getError().isEmpty()
                        || broker.getListenersList().stream()
                                .anyMatch(port -> port.getName().equals(ListenerNames.SCHEMAS))) {
                    throw new ProblemException(ServerProblems.unavailable(
                            ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                            "no broker serves the schemas: start the one at " + broker.getAddress()));
                }
            }
        }
        return registry;
    }

    private static Optional<Registry> at(Site site, Channel channel) {
        var calls = site.through(channel);
        return calls.find(
                        SchemaServiceGrpc.getGetSchemaSettingsMethod(),
                        GetSchemaSettingsRequest.getDefaultInstance(),
                        Set.of(ErrorReason.ERROR_REASON_UNSUPPORTED))
                .map(_ -> new Registry(calls));
    }

    @Override
    public SortedMap<VersionKey, SchemaVersion> versions() {
        var versions = new TreeMap<VersionKey, SchemaVersion>();
        var request = ListSchemaVersionsRequest.newBuilder().setIncludeDeleted(true);
        calls.pages(SchemaServiceGrpc.getListSchemaVersionsMethod(), request.build())
                .flatMap(page -> page.getVersionsList().stream())
                .forEach(version -> versions.put(VersionKey.of(version), version));
        return versions;
    }

    int highestId() {
        return versions().values().stream().mapToInt(SchemaVersion::getId).reduce(0, Math::max);
    }

    @Override
    public Optional<GetSchemaVersionResponse> version(VersionKey key) {
        var request = GetSchemaVersionRequest.newBuilder()
                .setSubject(key.subject())
                .setVersion(key.version())
                .setIncludeDeleted(true)
                .setIncludeDependencies(true);
        return calls.find(
                SchemaServiceGrpc.getGetSchemaVersionMethod(),
                request.build(),
                Set.of(ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA));
    }

    @Override
    public SchemaVersion add(SchemaVersion version) throws VersionCopy.Refused {
        var request = RegisterSchemaRequest.newBuilder()
                .setSubject(version.getSubject())
                .setVersion(version.getVersion())
                .setId(version.getId())
                .setTransitiveByDefault(version.getTransitiveByDefault())
                .setSchema(version.getSchema());
        try {
            return calls.call(SchemaServiceGrpc.getRegisterSchemaMethod(), request.build())
                    .getVersion();
        } catch (ProblemException e) {
            throw new VersionCopy.Refused(refusal(e));
        }
    }

    @Override
    public void softDelete(VersionKey key) throws VersionCopy.Refused {
        var request = DeleteSchemasRequest.newBuilder()
                .setSubject(key.subject())
                .setVersion(key.version())
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        try {
            var _ = calls.find(
                    SchemaServiceGrpc.getDeleteSchemasMethod(),
                    request.build(),
                    Set.of(ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA));
        } catch (ProblemException e) {
            throw new VersionCopy.Refused(refusal(e));
        }
    }

    /// Returns the message of a refusal that concerns one subject, and throws any other failure.
    static String refusal(ProblemException failure) {
        if (!SchemaProblems.isOwn(failure)) {
            throw failure;
        }
        return failure.problem().getMessage();
    }

    /// Returns the own settings of all subjects with versions, and of [#WHOLE], which it reads last.
    SortedMap<String, SchemaSettings> settings() {
        var settings = new TreeMap<String, SchemaSettings>();
        calls.pages(
                        SchemaServiceGrpc.getListSubjectsMethod(),
                        ListSubjectsRequest.newBuilder().setIncludeDeleted(true).build())
                .flatMap(page -> page.getSubjectsList().stream())
                .gather(Gatherers.mapConcurrent(
                        Site.DISTANT_CONCURRENCY, subject -> Map.entry(subject, settings(subject))))
                .forEach(own -> settings.put(own.getKey(), own.getValue()));
        settings.put(WHOLE, settings(WHOLE));
        return settings;
    }

    private SchemaSettings settings(String subject) {
        var request = GetSchemaSettingsRequest.newBuilder().setSubject(subject);
        return calls.call(SchemaServiceGrpc.getGetSchemaSettingsMethod(), request.build())
                .getOwn();
    }

    boolean isClosed() {
        return settings(WHOLE).getMode() == SchemaMode.SCHEMA_MODE_IMPORT;
    }

    /// Returns the modes that are set. [#WHOLE] always has an entry.
    static SortedMap<String, SchemaMode> modes(Map<String, SchemaSettings> settings) {
        var modes = new TreeMap<String, SchemaMode>();
        settings.forEach((subject, own) -> {
            if (subject.equals(WHOLE) || own.getMode() != SchemaMode.SCHEMA_MODE_UNSPECIFIED) {
                modes.put(subject, own.getMode());
            }
        });
        return modes;
    }

    void setMode(String subject, SchemaMode mode) {
        alter(AlterSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setMode(mode)
                .setForce(true));
    }

    void alter(AlterSchemaSettingsRequest.Builder request) {
        request.setRequestId(Uuids.bytes(UUID.randomUUID()));
        var _ = calls.call(SchemaServiceGrpc.getAlterSchemaSettingsMethod(), request.build());
    }
}
