package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.memory.HeapAccount;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.sync.SyncConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The settings and parts of a [ReplicaManager] in a test. A test changes those that matter to it, and then opens it.
final class BrokerSetup {
    private final List<Path> folders;
    BrokerId self = LonePartition.SELF;
    Storage storage = new FileStorage();
    HeapAccount account = HeapAccount.unlimited();
    int shards = 1;
    int shardInboxAppendsMax = 1024;
    SyncConfig sync = new SyncConfig(1, true);
    int recoveryThreads = 1;
    Duration retentionInterval = Duration.ofMinutes(1);
    Duration watermarkCheckpointInterval = Duration.ofMillis(50);
    Duration replicaLagMax = Duration.ofMinutes(1);
    Duration closeGrace = Duration.ofSeconds(1);
    CleanerConfig cleaner = CleanerConfig.DEFAULTS;
    DiskSpace room = DiskSpace.UNKNOWN;
    ReplicationClock clock = ReplicationClock.SYSTEM;
    ReplicaTransport transport = ReplicaTransport.NONE;
    IsrController controller = IsrController.NONE;
    /// Empty for the one that a node would choose.
    Optional<Execution> execution = Optional.empty();

    BrokerSetup(List<Path> folders) {
        this.folders = folders;
    }

    ReplicaManager open() throws IOException {
        var config = new ReplicaManagerConfig(
                folders.stream().map(DataDirectory::of).toList(),
                AbsentDirectories.NONE,
                shards,
                shardInboxAppendsMax,
                sync,
                recoveryThreads,
                retentionInterval,
                watermarkCheckpointInterval,
                replicaLagMax,
                closeGrace,
                cleaner,
                OptionalLong.empty(),
                room,
                account);
        return execution.isPresent()
                ? new ReplicaManager(self, storage, config, clock, transport, controller, execution.get())
                : new ReplicaManager(self, storage, config, clock, transport, controller);
    }
}
