package io.weirlog.server;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Cordon;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.sync.SyncConfig;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.CertificateRule;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.partition.BatchAppend;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.wire.ReceivedPayload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Builds the parts of brokers for tests without nodes.
public final class SomeBrokers {
    private SomeBrokers() {}

    public static BrokerImage brokerImage(BrokerId id, long epoch, boolean fenced) {
        return brokerImage(id, epoch, fenced, Optional.empty(), FeatureRange.SUPPORTED);
    }

    public static BrokerImage brokerImage(
            BrokerId id, long epoch, boolean fenced, Optional<String> rack, FeatureRange features) {
        return new BrokerImage(
                id,
                new BrokerEpoch(epoch),
                rack,
                Map.of(),
                fenced,
                false,
                new UUID(2, id.value()),
                List.of(),
                features,
                Optional.empty(),
                Cordon.NONE);
    }

    public static MetadataCommand registration(BrokerId id, boolean fenced, OptionalLong metadataIndex) {
        return new MetadataCommand.RegisterBroker(
                Uuids.newRequestId(),
                id,
                UUID.randomUUID(),
                Optional.empty(),
                Map.of("client", new Endpoint("host", id.value())),
                fenced,
                Optional.empty(),
                List.of(),
                FeatureRange.SUPPORTED,
                Optional.empty(),
                Map.of(),
                metadataIndex);
    }

    /// Returns a relay of broker 1, which finds all other brokers at this endpoint.
    public static Relay relayTo(Optional<Endpoint> others, int inFlightMax) {
        var meters = new SimpleMeterRegistry();
        return new Relay(
                new NodeIdentity("c", new BrokerId(1)),
                new NodeConnections(NodeTls.off(meters), Runnable::run),
                _ -> others,
                () -> false,
                1 << 20,
                inFlightMax,
                meters);
    }

    /// Opens the partitions of broker 1, which cannot reach another node.
    public static ReplicaManager partitionsIn(Path... folders) throws IOException {
        return partitionsOn(new FileStorage(), folders);
    }

    public static ReplicaManager partitionsOn(Storage storage, Path... folders) throws IOException {

        var config = new ReplicaManagerConfig(
                Stream.of(folders).map(DataDirectory::of).toList(),
                AbsentDirectories.NONE,
                1,
                1024,
                new SyncConfig(1, true),
                1,
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                Duration.ofSeconds(30),
                Duration.ofSeconds(1),
                CleanerConfig.DEFAULTS,
                OptionalLong.empty(),
                DiskSpace.UNKNOWN,
                HeapAccount.unlimited());
        return new ReplicaManager(
                new BrokerId(1), storage, config, ReplicationClock.SYSTEM, ReplicaTransport.NONE, IsrController.NONE);
    }

    /// Has no administrators and no provider of tokens.
    public static NodeConfig.Auth auth(AuthMode mode, List<CertificateRule> certificateRules) {
        return new NodeConfig.Auth(
                mode, Set.of(), Optional.empty(), certificateRules, Map.of(), List.of(), Optional.empty());
    }

    /// An append with `acks=all` outside a transaction.
    public static BatchAppend append(
            TopicPartition id,
            ReceivedPayload batch,
            Optional<Offset> expected,
            long deadlineNanos,
            Optional<ClientIdentity> peer) {
        return new BatchAppend(
                id,
                batch,
                Acks.ALL,
                expected,
                OptionalInt.empty(),
                false,
                deadlineNanos,
                peer,
                Optional.empty(),
                false,
                false);
    }
}
