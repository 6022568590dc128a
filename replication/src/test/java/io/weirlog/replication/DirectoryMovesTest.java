package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.BadInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Replicas of a partition that needs all three in sync move between the disks of their brokers.
@Tag("slow")
@Timeout(60)
class DirectoryMovesTest extends ThreeBrokers {
    @BeforeEach
    void begin() throws Exception {
        lagMax = Duration.ofSeconds(15);
        start(LogConfig.builder().build(), 3);
        appended(ONE);
    }

    private Path second(BrokerId broker) {
        return folder.resolve(broker + "-second");
    }

    private boolean isMoved(BrokerId broker, Path target) {
        return broker(broker).moves().request(ID, target) == DirectoryMoves.Outcome.DONE;
    }

    private void awaitAppend() throws Exception {
        await(() -> append(ONE, Acks.ALL).get() instanceof AppendResult.Appended);
    }

    private void assertNobodyLeftTheInSyncSet() {
        assertEquals(0, controller().current().metadata().partitionEpoch());
    }

    private boolean hasLogIn(Path directory) throws IOException {
        return disk.storage().list(directory).stream().anyMatch(name -> name.startsWith("orders"));
    }

    @Test
    void leaderAndFollowerMoveThereAndBackUnderLoad() throws Exception {
        int sequence = 0;
        for (var broker : List.of(ONE, TWO)) {
            for (var target : List.of(second(broker), folder.resolve(broker.toString()))) {
                while (!isMoved(broker, target)) {
                    int next = sequence;
                    await(() -> {
                        var result = append(ONE, next).get();
                        return result instanceof AppendResult.Appended || result instanceof AppendResult.Repeated;
                    });
                    sequence += 2;
                }
                await(() -> broker(broker).hosted().in(target).contains(ID));
            }
        }

        awaitSameLogs(ALL, 2 + sequence);
        assertInstanceOf(AppendResult.Repeated.class, append(ONE, sequence - 2).get());
        assertNobodyLeftTheInSyncSet();
        for (var kind : BadInput.values()) {
            ALL.forEach(
                    broker -> assertEquals(0, broker(broker).replicationStats().refused(kind), kind::name));
        }
    }

    @Test
    void aFullTargetDelaysTheMove() throws Exception {
        disk.fill(second(ONE));
        assertFalse(isMoved(ONE, second(ONE)));
        await(() ->
                broker(ONE).moves().statuses().getFirst().problem().orElse("").contains("No space left"));
        await(() -> !hasLogIn(second(ONE)));
        appended(ONE);

        disk.makeRoom(second(ONE));

        await(() -> hasLogIn(second(ONE)) && !hasLogIn(folder.resolve("1")));
        awaitAppend();
        assertNobodyLeftTheInSyncSet();
    }

    @Test
    void aTargetWithoutRoomIsRefused() {
        full.add(ONE);

        assertEquals(DirectoryMoves.Outcome.NO_SPACE, broker(ONE).moves().request(ID, second(ONE)));
    }

    /// Only the copy writes this file, and the log is closed by then.
    private void holdTheEndOfTheCopy() throws InterruptedException {
        disk.hold("partition.metadata");
        assertFalse(isMoved(ONE, second(ONE)));
        disk.awaitHeld();
    }

    @Test
    void aTargetThatFailsWhileTheLogIsClosedLeavesItInService() throws Exception {
        holdTheEndOfTheCopy();
        disk.fail(second(ONE));
        disk.letGo();

        awaitAppend();
        await(() -> broker(ONE).moves().request(ID, second(ONE)) == DirectoryMoves.Outcome.OFFLINE);
        assertNobodyLeftTheInSyncSet();
    }

    @Test
    void aTargetThatHangsWhileTheLogIsClosedLeavesItInService() throws Exception {
        holdTheEndOfTheCopy();
        try {
            awaitAppend();
        } finally {
            disk.letGo();
        }

        await(() -> isMoved(ONE, second(ONE)) && highWatermark(ONE) == 4);
        assertNobodyLeftTheInSyncSet();
    }

    @Test
    void aReplicaThatIsDeletedWhileItsLogIsClosedLeavesNothing() throws Exception {
        holdTheEndOfTheCopy();
        broker(ONE).assignments().delete(ID, Optional.empty());
        disk.letGo();

        await(() -> !hasLogIn(second(ONE)) && !hasLogIn(folder.resolve("1")));
    }

    @Test
    void anElectionWhileTheLogIsClosedCounts() throws Exception {
        holdTheEndOfTheCopy();
        controller().restartWith(List.of(TWO, ONE, THREE));
        disk.letGo();

        await(() -> append(TWO, Acks.ALL).get() instanceof AppendResult.Appended);
        await(() -> isMoved(ONE, second(ONE)) && highWatermark(ONE) == 4);
    }

    @Test
    void aFollowerThatHasNoRoomResumesOnAnotherDisk() throws Exception {
        fullDirectories.add(folder.resolve("2"));
        var _ = append(ONE, Acks.LEADER);
        await(() -> !controller().current().metadata().inSync().contains(TWO));

        await(() -> isMoved(TWO, second(TWO)) && highWatermark(TWO) == 4);
    }
}
