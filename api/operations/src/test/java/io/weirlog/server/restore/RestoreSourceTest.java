package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreSourceTest {
    private static final CheckpointKey OLDER = CheckpointKey.of("c", 75, 1_600, 0);
    private static final CheckpointKey BEGUN = CheckpointKey.of("c", 77, 1_800, 1);
    private static final CheckpointKey TWIN = CheckpointKey.of("c", 77, 1_800, -1);
    private static final CheckpointKey SET_BACK = CheckpointKey.of("c", 100, 400, 0);
    private static final CheckpointKey SAME_TIME = CheckpointKey.of("c", 110, 1_800, 0);
    private static final CheckpointKey NEWEST = CheckpointKey.of("c", 128, 3_600, 0);
    private static final List<CheckpointKey> ALL = List.of(OLDER, BEGUN, TWIN, SET_BACK, SAME_TIME, NEWEST);

    private final FaultyStore store = new FaultyStore();

    @Test
    void theTimeOfACheckpointChoosesItAlthoughNewerMetadataHaveAnEarlierTime() throws IOException {
        write(ALL);
        assertEquals(OLDER, choose(OLDER.time(), Optional.empty()));
        assertEquals(SET_BACK, choose(OLDER.time().plusMillis(1), Optional.empty()));
        assertEquals(SAME_TIME, choose(BEGUN.time(), Optional.empty()));
    }

    @Test
    void theTimeOfACheckpointChoosesItAfterARestoreOfAnotherTime() throws IOException {
        var first = CheckpointKey.of("c", 1, 100, 0);
        write(List.of(first, OLDER, SET_BACK, NEWEST));
        assertEquals(OLDER, choose(OLDER.time(), Optional.of(first)));
        assertEquals(OLDER, choose(OLDER.time(), Optional.of(NEWEST)));
    }

    @Test
    void aRepeatedRestoreKeepsItsCheckpointAlthoughAnotherHasExactlyTheTime() throws IOException {
        write(ALL);
        assertEquals(SET_BACK, choose(OLDER.time(), Optional.of(SET_BACK)));
        for (var begun : ALL) {
            assertEquals(begun, choose(begun.time(), Optional.of(begun)));
        }
    }

    @Test
    void aDamagedCheckpointOfThatTimeHidesNoSoundOne() throws IOException {
        write(ALL);
        store.objects().put(OLDER.text(), new byte[0]);
        assertEquals(SET_BACK, choose(OLDER.time(), Optional.empty()));
    }

    @Test
    void aRepeatedRestoreKeepsItsCheckpointIfANewerOneHasNoLaterTime() {
        assertEquals(List.of(OLDER, BEGUN), RestoreSource.candidates(ALL, BEGUN.id(), Optional.empty()));
        assertEquals(
                List.of(OLDER, BEGUN, NEWEST), RestoreSource.candidates(ALL, BEGUN.id(), Optional.of(BEGUN.time())));
    }

    @Test
    void anEarlierTimeChoosesFreely() {
        assertEquals(ALL, RestoreSource.candidates(ALL, BEGUN.id(), Optional.of(SET_BACK.time())));
    }

    @Test
    void aCheckpointOfTheSameTimeDoesNotStandInForOneThatIsGone() {
        var left = List.of(SAME_TIME, NEWEST);
        assertEquals(left, RestoreSource.candidates(left, BEGUN.id(), Optional.empty()));
        assertEquals(List.of(NEWEST), RestoreSource.candidates(left, BEGUN.id(), Optional.of(BEGUN.time())));
    }

    private void write(List<CheckpointKey> keys) throws IOException {
        for (var key : keys) {
            var checkpoint = new Checkpoint(key, CheckpointRecord.getDefaultInstance(), List.of());
            store.objects().put(key.text(), checkpoint.encode());
        }
    }

    private CheckpointKey choose(Instant time, Optional<CheckpointKey> begunWith) throws IOException {
        var backup = new BackupFolder(store, "c");
        var keys = backup.checkpoints();
        var at = Optional.of(time);
        var begun = begunWith.map(CheckpointKey::id);
        var candidates = begun.map(id -> RestoreSource.candidates(keys, id, at)).orElse(keys);
        return RestoreSource.choose(backup, candidates, at, begun, _ -> {}).key();
    }
}
