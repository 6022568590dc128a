package io.weirlog.replication.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DirectoryReportsTest implements DirectoryReports.Registry {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 1)), 0);
    private static final Optional<Path> SOURCE = Optional.of(Path.of("/a"));
    private static final Optional<Path> TARGET = Optional.of(Path.of("/b"));

    private final DirectoryReports reports = new DirectoryReports(() -> Map.of(ID, SOURCE));
    private final List<Runnable> delayed = new ArrayList<>();
    private Optional<Path> folder = Optional.empty();
    private long version;
    private boolean hasLevel = true;

    @Override
    public Optional<DirectoryReports.Recorded> recorded() {
        return Optional.of(new DirectoryReports.Recorded(version, _ -> folder)).filter(_ -> hasLevel);
    }

    @Override
    public CompletableFuture<?> record(long basedOn, Map<TopicPartition, Optional<Path>> changes) {
        delayed.add(() -> {
            if (basedOn == version) {
                version++;
                folder = changes.getOrDefault(ID, folder);
            }
        });
        return CompletableFuture.completedFuture(null);
    }

    @BeforeEach
    void begin() {
        reports.begin(this);
    }

    @Test
    void aLogMovesOnlyWhileItsDirectoryIsUnknown() {
        reports.tick();
        delayed.removeFirst().run();
        reports.tick();
        assertEquals(SOURCE, folder);
        assertEquals(List.of(), delayed);
        assertFalse(reports.mayLeave(ID));
        delayed.removeFirst().run();
        assertTrue(reports.mayLeave(ID));
        assertEquals(Optional.empty(), folder);
        reports.moveEnded(TARGET);
        delayed.removeFirst().run();
        assertEquals(TARGET, folder);
    }

    @Test
    void aDelayedReportIsVoidedBeforeTheMove() {
        reports.tick();
        assertFalse(reports.mayLeave(ID));
        reports.tick();
        delayed.removeLast().run();
        assertTrue(reports.mayLeave(ID));
        delayed.removeLast().run();
        assertEquals(Optional.empty(), folder);
    }

    @Test
    void anOfflineReplicaCausesFewSearchesAndIsReportedOnItsReturn() {
        var searches = new AtomicInteger();
        var logs = new HashMap<>(Map.of(ID, Optional.<Path>empty()));
        var waiting = new DirectoryReports(() -> {
            searches.incrementAndGet();
            return logs;
        });
        waiting.begin(this);
        IntStream.range(0, 100).forEach(_ -> waiting.tick());
        assertTrue(searches.get() < 10, searches + " searches");

        logs.put(ID, SOURCE);
        IntStream.range(0, 60).forEach(_ -> waiting.tick());
        delayed.removeFirst().run();
        assertEquals(SOURCE, folder);
    }

    @Test
    void aRisingLevelLeavesAMovingLogUnknown() {
        hasLevel = false;
        assertTrue(reports.mayLeave(ID));
        hasLevel = true;
        reports.tick();
        assertEquals(List.of(), delayed);
        reports.moveEnded(Optional.empty());
        delayed.removeFirst().run();
        assertEquals(SOURCE, folder);
    }
}
