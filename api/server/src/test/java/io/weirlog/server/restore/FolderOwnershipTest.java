package io.weirlog.server.restore;

import static io.weirlog.server.SomeBrokers.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.AdoptedBackups;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.backup.FolderOwnership;
import io.weirlog.server.store.ClusterMarker;
import io.weirlog.server.store.GuardedStore;
import io.weirlog.server.store.OwnerNotes;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FolderOwnershipTest {
    private static final ObjectStore.Body BODY = ObjectStore.Body.of(new byte[1]);

    private final FaultyStore store = new FaultyStore();
    private Duration elapsed = Duration.ZERO;
    private final InstantSource clock = () -> InstantSource.system().instant().plus(elapsed);
    private MetadataState state = MetadataState.EMPTY;
    private Supplier<CompletableFuture<Void>> caughtUp = () -> CompletableFuture.completedFuture(null);

    private record Broker(FolderOwnership ownership, ObjectStore store) {}

    private void begin(int level) throws IOException {
        state = state.evolve(new MetadataEvent.FeatureLevelFinalized(level));
        elect();
        for (int id = 1; id <= 2; id++) {
            apply(registration(new BrokerId(id), false, OptionalLong.of(state.index())));
        }
        apply(new ArchiveRequest.Claim("own"));
        ClusterMarker.put(store, "own", "own");
    }

    @Test
    void anOlderCopyStaysStoppedWhenItsIndexHasCaughtUpUntilItMoves() throws IOException {
        begin(4);
        var copy = state;
        elect();
        broker(1, 1).store().put("own/a", BODY);
        state = copy;
        for (int i = 0; i < 3; i++) {
            elect();
            assertStopped("another history", broker(1, 1));
        }
        var broker = broker(2, 1);
        assertStopped("archive resume", broker);
        ClusterMarker.put(store, "new", "own");
        apply(new ArchiveRequest.Move("own", "new"));
        broker.store().put("new/a", BODY);
        assertTrue(apply(new ArchiveRequest.Move("own", "other")) instanceof MetadataReply.Rejected);
    }

    @Test
    void aCheckpointRevealsALaterStateOfTheSameEra() throws IOException {
        begin(4);
        broker(1, 1).ownership().check();
        var snapshot = state;
        apply(new ArchiveRequest.Forget(0));
        checkpoint("own");
        state = snapshot;
        elect();
        elect();
        assertStopped("another history", broker(1, 1));
    }

    @Test
    void atLevelThreeTheHeadsRevealAnotherHistory() throws IOException {
        begin(3);
        var id = new TopicPartition(new TopicId(UUID.randomUUID()), 0);
        apply(new MetadataCommand.CreateTopic(
                Uuids.newRequestId(), new NewTopic("t", id.topicId(), 1, 1, RestoreScene.TIERED)));
        commit(id, 100);
        var copy = state;
        checkpoint("own");
        commit(id, 1000);
        broker(1, 1).ownership().check();
        checkpoint("own");
        state = copy;
        for (int i = 0; i < 3; i++) {
            assertStopped("another history", broker(1, 1));
            assertTrue(apply(new ArchiveRequest.Move("own", "new")) instanceof MetadataReply.Rejected);
        }
    }

    @Test
    void aLaggingBrokerWaitsForTheControllers() throws IOException {
        begin(4);
        var lagging = state;
        elect();
        var newest = state;
        broker(1, 1).ownership().check();
        state = lagging;
        var broker = broker(2, 1);
        caughtUp = () -> CompletableFuture.failedFuture(new IOException("no quorum"));
        assertStopped("the controllers did not answer", broker);
        caughtUp = () -> {
            state = newest;
            return CompletableFuture.completedFuture(null);
        };
        broker.ownership().check();
        elect();
        broker.store().put("own/a", BODY);
        assertEquals(2, OwnerNotes.read(store, "own").writers().size(), "each broker keeps one note");
    }

    @Test
    void aSuccessorStopsTheClusterEvenIfItsMarkerIsPutBack() throws IOException {
        begin(4);
        OwnerNotes.handOver(store, "own", "next", 1);
        assertFalse(store.objects().containsKey("own/cluster"), "version 0.3.0 stops without this key");
        assertEquals(
                List.of("own/"), broker(1, 1).store().list("", Optional.empty()).folders());
        ClusterMarker.put(store, "own", "own");
        assertStopped("next has adopted", broker(1, 1));
    }

    @Test
    void eachUnusableStoreIsNamedAndLeftAlone() throws IOException {
        begin(4);
        store.inject((call, _) -> call == FaultyStore.Call.PUT ? FaultyStore.Fault.REFUSED : FaultyStore.Fault.NONE);
        assertStopped("denies access", broker(1, 1));
        store.calm();
        store.objects().clear();
        assertStopped("is empty", broker(1, 1));
        store.put("other/cluster", BODY);
        assertStopped("nothing of this cluster", broker(1, 1));
        checkpoint("own");
        assertStopped("incomplete copy", broker(1, 1));
    }

    @Test
    void theLongestKeepCountsUntilItsBrokerLowersIt() throws IOException {
        begin(3);
        var second = broker(2, 1).ownership();
        for (int days : new int[] {30, 1}) {
            broker(1, days).ownership().check();
            second.check();
            assertEquals(Duration.ofDays(days).toMillis(), second.keepMillis());
            assertEquals(days > 1, second.status().hasLongerKeep());
        }
    }

    @Test
    void anAdoptedBackupLosesItsCheckpointsOnlyOnceTheFloorHasPassedItsAdoption() throws IOException {
        begin(4);
        checkpoint("old");
        apply(new ArchiveRequest.Adopt("old"));
        OwnerNotes.handOver(store, "old", "own", state.index() + 1);
        assertEquals(Set.of("old"), AdoptedBackups.expire(store, image()));
        assertEquals(1, new BackupFolder(store, "old").checkpoints().size());
        elect();
        assertEquals(Set.of("old"), AdoptedBackups.expire(store, image()));
        assertEquals(Set.of(), AdoptedBackups.expire(store, image()));
        OwnerNotes.handOver(store, "old", "third", 1);
        assertEquals(Set.of("old"), AdoptedBackups.expire(store, image()));
    }

    @Test
    void anAdoptionOfAnOlderVersionIsCompletedUnlessItsClusterRunsAgain() throws IOException {
        begin(3);
        for (var name : List.of("gone", "revived")) {
            ClusterMarker.put(store, name, name);
            apply(new ArchiveRequest.Adopt(name));
        }
        checkpoint("revived");
        AdoptedBackups.expire(store, image());
        assertEquals(Set.of("revived"), AdoptedBackups.expire(store, image()));
        assertFalse(ClusterMarker.exists(store, "gone"));
    }

    @Test
    void anUpgradeAndAnAbsentBrokersForgottenEraRaiseNoAlarm() throws IOException {
        begin(3);
        broker(2, 1).ownership().check();
        checkpoint("own");
        state = state.evolve(new MetadataEvent.FeatureLevelFinalized(4));
        elect();
        broker(2, 1).ownership().check();
        apply(new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.Open(Optional.empty(), 0)));
        var running = broker(1, 1).ownership();
        for (int i = 0; i <= MetadataLineage.ERAS_MAX; i++) {
            elect();
            if (i % 100 == 0) {
                running.check();
            }
        }
        assertTrue(running.isOwner());
    }

    @Test
    void aLongKeepOutlastsItsNoteButNotItsBroker() throws IOException {
        begin(3);
        broker(1, 30).ownership().check();
        for (int i = 0; i < 150; i++) {
            OwnerNotes.Writer.of("own", new BrokerId(9), Long.MAX_VALUE, Optional.empty())
                    .put(store);
        }
        var second = broker(2, 1).ownership();
        second.check();
        assertEquals(52, OwnerNotes.read(store, "own").writers().size(), "one check deletes 100 notes");
        store.objects().keySet().removeIf(key -> key.contains("/broker-1-"));
        second.check();
        assertEquals(Duration.ofDays(30).toMillis(), second.keepMillis());
    }

    @Test
    void aRepeatedMoveLeavesOneMarkAndNothingIsUploadedToTheFormerFolder() throws IOException {
        begin(4);
        var old = new BackupFolder(store, "own");
        NextFolder.of(old, image()).prepare(9);
        elect();
        var copy = image();
        var next = NextFolder.of(old, copy);
        next.prepare(9);
        assertEquals(List.of(next.name()), old.users());
        apply(new ArchiveRequest.Move("own", next.name()));
        var late = CheckpointKey.of("own", state.index(), 0, 0).text();
        assertThrows(StoreException.class, () -> broker(1, 1).store().put(late, BODY));
        assertNotEquals(next.name(), NextFolder.of(old, copy).name(), "an older copy needs another folder");
    }

    @Test
    void anExpiryThatBeganBeforeAMoveOrARecoveryDeletesNoCheckpoint() throws IOException {
        begin(4);
        apply(new ArchiveRequest.Adopt("old"));
        var folders = List.of("own", "old", "new");
        for (var name : folders) {
            checkpoint(name);
        }
        var keys = folders.stream()
                .map(name -> CheckpointKey.of(name, state.index(), 0, 0).text())
                .toList();
        var guarded = broker(1, 1).store();
        ClusterMarker.put(store, "new", "own");
        apply(new ArchiveRequest.Move("own", "new"));
        keys.subList(0, 2).forEach(key -> assertThrows(StoreException.class, () -> guarded.delete(key)));
        guarded.delete(keys.getLast());
        apply(new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.Open(Optional.empty(), 0)));
        assertThrows(StoreException.class, () -> guarded.delete(keys.getLast()));
    }

    @Test
    void aNewerHeadNeedsPausedWritesAndKeepsADeletion() throws IOException {
        begin(4);
        var id = new TopicPartition(new TopicId(UUID.randomUUID()), 0);
        apply(new MetadataCommand.CreateTopic(
                Uuids.newRequestId(), new NewTopic("t", id.topicId(), 1, 1, RestoreScene.TIERED)));
        commit(id, 100);
        var epoch = image().partition(id).orElseThrow().leaderEpoch();
        var take = new ArchiveRequest.TakeHeads(List.of(
                new ArchiveRequest.HeadChange(id, epoch, image().archiveHead(id).orElseThrow())));
        apply(new ArchiveRequest.AdvanceStart(id, epoch, new Offset(50), Optional.empty()));
        apply(new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.Open(Optional.empty(), 0)));
        assertTrue(apply(take) instanceof MetadataReply.Rejected);
        apply(new MetadataCommand.AlterHistory(Uuids.newRequestId(), HistoryRequest.Open.forNewerHeads(1, 0)));
        assertTrue(apply(take) instanceof MetadataReply.Done);
        assertEquals(new Offset(50), image().archiveHead(id).orElseThrow().start());
        apply(new ArchiveRequest.Move("own", "new"));
        assertFalse(image().pausesWrites());
    }

    @Test
    void aBrokerIsStartingUntilItsFirstCheckSucceedsOrFails() throws IOException {
        begin(4);
        var served = broker(1, 1).ownership();
        var refused = broker(2, 1).ownership();
        elapsed = Duration.ofHours(1);
        assertTrue(served.isStarting(), "a long recovery of the logs does not count");
        served.tick();
        assertTrue(served.isOwner());
        assertFalse(served.isStarting());

        store.delete(ClusterMarker.key("own"));
        refused.tick();
        assertFalse(refused.isOwner());
        assertFalse(refused.isStarting());
    }

    @Test
    void aFirstCheckThatDoesNotEndBecomesOverdue() {
        // No check ends here, because the cluster has no folder.
        var ownership = broker(1, 1).ownership();
        ownership.tick();
        assertTrue(ownership.isStarting());
        elapsed = Duration.ofSeconds(30);
        assertFalse(ownership.isStarting());
    }

    private void assertStopped(String cause, Broker broker) {
        var keys = Set.copyOf(store.objects().keySet());
        assertThrows(StoreException.class, () -> broker.store().put("own/b", BODY));
        assertThrows(StoreException.class, () -> broker.store().delete("own/a"));
        var message = broker.ownership().failure().orElseThrow().message();
        assertTrue(message.contains(cause), message);
        assertFalse(broker.ownership().isOwner());
        assertEquals(keys, store.objects().keySet());
    }

    private Broker broker(int id, int keepDays) {
        var marker = new ClusterMarker(
                store, "own", this::image, command -> CompletableFuture.completedFuture(apply(command)), clock);
        var ownership = new FolderOwnership(
                new FolderOwnership.Ports(store, marker, this::image, () -> caughtUp.get(), clock),
                new BrokerId(id),
                Duration.ofDays(keepDays),
                Duration.ofMinutes(1));
        return new Broker(ownership, new GuardedStore(store, marker, ownership::require, false));
    }

    private void commit(TopicPartition id, long end) {
        var head = new ArchiveHead(
                Offset.ZERO,
                new Offset(end),
                Optional.empty(),
                image().archiveHead(id).map(ArchiveHead::version).orElse(ArchiveHead.NO_VERSION),
                Optional.of(new ArchiveHead.Contents("own/" + end, 1, 1, new Offset(end), 1, 1)));
        apply(new ArchiveRequest.Commit(List.of(new ArchiveRequest.HeadChange(
                id, image().partition(id).orElseThrow().leaderEpoch(), head))));
    }

    private void checkpoint(String folder) throws IOException {
        var key = CheckpointKey.of(folder, state.index(), 0, 0);
        var body = CheckpointRecord.newBuilder().setMetadata(ByteString.copyFrom(SnapshotCodec.encode(state)));
        store.put(key.text(), ObjectStore.Body.of(new Checkpoint(key, body.build(), List.of()).encode()));
    }

    private void elect() {
        apply(new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.BeginEra()));
    }

    private MetadataImage image() {
        return MetadataImage.of(state);
    }

    private MetadataReply apply(ArchiveRequest request) {
        return apply(new MetadataCommand.AlterArchive(Uuids.newRequestId(), request));
    }

    private MetadataReply apply(MetadataCommand command) {
        var result = MetadataMachine.apply(state, state.index() + 1, command);
        state = result.state();
        return result.reply();
    }
}
