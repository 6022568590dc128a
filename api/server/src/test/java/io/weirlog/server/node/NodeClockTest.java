package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.clock.ClusterClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeClockTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;

    @TempDir
    Path home;

    private record Stopped(long nanoTime, long wallMillis) implements ReplicationClock {}

    private long afterAStartAt(long wallMillis) {
        return new NodeClock(new Stopped(0, wallMillis), home, Runnable::run).retentionMillis();
    }

    @Test
    void aJumpAcrossARestartIsFollowedFromTheStoredTime() {
        assertEquals(NOW, afterAStartAt(NOW));
        assertEquals(NOW + 5, afterAStartAt(NOW + 5));

        assertEquals(NOW + 5 + HOUR, afterAStartAt(NOW + 240 * HOUR));
        assertEquals(NOW + 5 + 2 * HOUR, afterAStartAt(NOW + 240 * HOUR));
    }

    @Test
    void aClockThatTheOtherNodesCorrectIsNotTrustedAfterARestart() {
        afterAStartAt(NOW);
        var cluster = new ClusterClock(new Stopped(0, NOW + 240 * HOUR));
        cluster.vote(List.of(NOW, NOW));
        var clock = new NodeClock(cluster.earlier(), home, Runnable::run);
        for (int check = 0; check < 5; check++) {
            assertEquals(NOW, clock.retentionMillis());
        }

        assertEquals(NOW + HOUR, afterAStartAt(NOW + 240 * HOUR));
    }

    @Test
    void aWriteThatHangsDelaysNoLookAndIsNotRepeated() {
        var writes = new ArrayList<Runnable>();
        var clock = new NodeClock(new Stopped(0, NOW), home, writes::add);
        assertEquals(NOW, clock.retentionMillis());
        assertEquals(NOW, clock.retentionMillis());
        assertEquals(1, writes.size());

        writes.removeFirst().run();
        clock.retentionMillis();
        assertEquals(1, writes.size());
        assertEquals(NOW + HOUR, afterAStartAt(NOW + 240 * HOUR));
    }

    @Test
    void aDamagedFileCountsAsNone() throws IOException {
        Files.writeString(home.resolve(NodeClock.FILE), "soon\n");

        assertEquals(NOW, afterAStartAt(NOW));
    }
}
