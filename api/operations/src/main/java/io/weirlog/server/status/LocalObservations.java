package io.weirlog.server.status;

import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.internal.v1.ReadHistoryResponse;
import io.weirlog.internal.v1.TopicObservation;
import io.weirlog.log.ScrubFinding;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedCounts;
import io.weirlog.server.history.RecentMetrics;
import io.weirlog.server.metrics.TopicRates;
import io.weirlog.server.partition.DiskReserve;
import io.weirlog.server.request.ConnectedClients;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.ConnectedClient;
import io.weirlog.v1.DataDirectory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Collects this broker's current measurements of disks, clients and traffic.
public final class LocalObservations {
    private static final int CLIENTS_MAX = 1_000;

    private final ReplicaManager partitions;
    private final DiskReserve reserve;
    private final TopicRates rates;
    private final RecentMetrics history;
    private final ConnectedClients clients;
    private final LocalQuotaUse quotas;
    private final LocalLoad load;
    private final DelayedCounts delayed;
    private final LocalArchiveRepairs archiveRepairs;

    public LocalObservations(
            ReplicaManager partitions,
            DiskReserve reserve,
            TopicRates rates,
            RecentMetrics history,
            ConnectedClients clients,
            LocalQuotaUse quotas,
            LocalLoad load,
            DelayedCounts delayed,
            LocalArchiveRepairs archiveRepairs) {
        this.partitions = partitions;
        this.reserve = reserve;
        this.rates = rates;
        this.history = history;
        this.clients = clients;
        this.quotas = quotas;
        this.load = load;
        this.delayed = delayed;
        this.archiveRepairs = archiveRepairs;
    }

    ObserveBrokerResponse of(ObserveBrokerRequest request) {
        var response = ObserveBrokerResponse.newBuilder();
        switch (request.getObserved()) {
            case OBSERVED_DIRECTORIES -> directories(response);
            case OBSERVED_CLIENTS ->
                clients.groups(request.getClientContains(), CLIENTS_MAX).stream()
                        .map(LocalObservations::client)
                        .forEach(response::addClients);
            case OBSERVED_TOPICS -> topics(response);
            case OBSERVED_GROUP_LAGS -> response.setGroupLags(history.groupLags());
            case OBSERVED_STORED_BYTES -> response.mergeFrom(quotas.storedBytes());
            case OBSERVED_USER_CONNECTIONS -> response.mergeFrom(quotas.connections());
            case OBSERVED_DELAYED_JOBS -> delayed.describe(response);
            case OBSERVED_LOAD -> response.setLoad(load.report(false));
            case OBSERVED_LOAD_DETAILS -> response.setLoad(load.report(true));
            case OBSERVED_UNSPECIFIED, UNRECOGNIZED -> {}
        }
        return response.build();
    }

    ReadHistoryResponse history(ReadHistoryRequest request) {
        return history.read(request);
    }

    /// See [io.weirlog.replication.scrub.Scrubber#request].
    BrokerScrub scrub(UUID id, TopicId topic, List<Integer> numbers) {
        var progress = partitions.scrubber().request(id, topic, numbers);
        var scrub = BrokerScrub.newBuilder()
                .setReplicasLeft(progress.replicasLeft())
                .setReadBytes(progress.readBytes())
                .setDamageTotal(progress.findingCount())
                .addAllUnreadPartitions(progress.unread());
        progress.findings()
                .forEach(finding -> scrub.addDamageBuilder()
                        .setPartition(finding.partition())
                        .setBaseOffset(finding.found().offsets().from().value())
                        .setNextOffset(finding.found().offsets().to().value())
                        .setIndexOnly(finding.found().kind() == ScrubFinding.Kind.INDEX)
                        .setMessage(finding.found().problem()));
        return scrub.build();
    }

    LocalArchiveRepairs archiveRepairs() {
        return archiveRepairs;
    }

    LocalDirectories directories() {
        return new LocalDirectories(partitions);
    }

    private void directories(ObserveBrokerResponse.Builder response) {
        var rooms = reserve.rooms().stream().collect(Collectors.toMap(DiskReserve.Room::folder, Function.identity()));
        partitions.disks().dataDirectories().forEach((folder, failure) -> {
            var directory = DataDirectory.newBuilder()
                    .setPath(folder.toString())
                    .setTotalBytes(folder.toFile().getTotalSpace())
                    .setFailure(failure.orElse(""));
            room(rooms, folder, directory);
            directories().describe(folder, directory);
            partitions
                    .scrubber()
                    .stats(folder)
                    .completedMillis()
                    .ifPresent(millis -> directory.setScrubTime(Timestamps.fromMillis(millis)));
            response.addDirectories(directory);
        });
        response.addAllDirectories(directories().leftOut());
    }

    private static void room(Map<Path, DiskReserve.Room> rooms, Path folder, DataDirectory.Builder directory) {
        var room = rooms.get(folder);
        if (room != null) {
            directory.setUsableBytes(room.usableBytes()).setFull(room.full());
            if (Double.isFinite(room.hoursToFull())) {
                directory.setHoursToFull(room.hoursToFull());
            }
        }
    }

    private static ConnectedClient client(ConnectedClients.Group group) {
        return ConnectedClient.newBuilder()
                .setListener(group.listener())
                .setHost(group.host())
                .setClientId(group.clientId())
                .setPrincipal(group.principal())
                .setPlaintext(!group.encrypted())
                .setConnections(group.connections())
                .setConnectTime(Timestamps.fromMillis(group.since().toEpochMilli()))
                .build();
    }

    private void topics(ObserveBrokerResponse.Builder response) {
        var topics = new HashMap<TopicId, TopicObservation.Builder>();
        Function<TopicId, TopicObservation.Builder> created =
                id -> TopicObservation.newBuilder().setTopicId(Uuids.bytes(id));
        var offsets = partitions.hosted().ledOffsets();
        partitions.hosted().ledBytes().forEach((id, bytes) -> {
            if (bytes > 0) {
                topics.computeIfAbsent(id, created).setSizeBytes(bytes).setOffsets(offsets.getOrDefault(id, 0L));
            }
        });
        rates.now()
                .forEach((id, rate) -> topics.computeIfAbsent(id, created)
                        .setRecordsWrittenPerSecond(rate.recordsWritten())
                        .setBytesWrittenPerSecond(rate.bytesWritten())
                        .setBytesReadPerSecond(rate.bytesRead()));
        topics.values().forEach(response::addTopics);
    }
}
