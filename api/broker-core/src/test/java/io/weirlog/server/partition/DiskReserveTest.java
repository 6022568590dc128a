package io.weirlog.server.partition;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskReserveTest {
    private static final Path FILLING = Path.of("/disk-1/data");
    private static final Path ROOMY = Path.of("/disk-2/data");
    private static final long RESERVE = 1_000;
    private static final long MINUTE_MILLIS = 60_000;

    @Test
    void onlyTheDiskThatIsFullIsClosedAndOnlyAsLongAsItIs() throws InterruptedException {
        var registry = new SimpleMeterRegistry();
        var left = new AtomicLong(RESERVE + 1);
        try (var reserve = new DiskReserve(
                List.of(FILLING, ROOMY),
                RESERVE,
                registry,
                folder -> folder.equals(FILLING) ? left.get() : 1L << 40,
                InstantSource.system())) {
            assertFalse(reserve.anyIsFull() || reserve.isFull(FILLING.resolve("lines-0")));
            left.set(RESERVE);
            awaitFull(reserve, true);
            assertTrue(reserve.isFull(FILLING.resolve("lines-0")));
            assertFalse(reserve.isFull(ROOMY.resolve("lines-1")));
            assertEquals(1, gauge(registry, "weirlog.data.directory.full", FILLING));
            assertEquals(0, gauge(registry, "weirlog.data.directory.hours.to.full", FILLING));
            assertEquals(0, gauge(registry, "weirlog.data.directory.full", ROOMY));
            left.set(RESERVE + 1);
            awaitFull(reserve, false);
            assertFalse(reserve.isFull(FILLING.resolve("lines-0")));
        }
        assertTrue(registry.getMeters().isEmpty());
    }

    /// What was so before this broker started began nobody knows when.
    @Test
    void aDiskIsFullSinceItWasSeenToFill() throws InterruptedException {
        var left = new AtomicLong(RESERVE);
        try (var reserve = new DiskReserve(
                List.of(FILLING), RESERVE, new SimpleMeterRegistry(), folder -> left.get(), InstantSource.system())) {
            assertEquals(Map.of(FILLING, Optional.empty()), reserve.fullFolders());
            left.set(RESERVE + 1);
            awaitFull(reserve, false);
            assertEquals(Map.of(), reserve.fullFolders());
            left.set(RESERVE);
            awaitFull(reserve, true);
            assertTrue(reserve.fullFolders()
                    .getOrDefault(FILLING, Optional.empty())
                    .isPresent());
        }
    }

    @Test
    void replicasFollowIntoHalfOfTheReserveAndComeBackAboveAllOfIt() throws InterruptedException {
        var reserve = 64L << 20;
        var left = new AtomicLong(reserve / 2 + 1);
        var lines = FILLING.resolve("lines-0");
        try (var room = new DiskReserve(
                List.of(FILLING), reserve, new SimpleMeterRegistry(), folder -> left.get(), InstantSource.system())) {
            assertTrue(room.isFull(lines) && room.mayFollow(lines) && !room.mayResume(lines));
            assertTrue(room.mayWrite(lines, 0));
            assertFalse(room.mayWrite(lines, 1));
            left.set(reserve / 2);
            await(() -> !room.mayFollow(lines));
            left.set(reserve);
            await(() -> room.mayFollow(lines));
            assertFalse(room.mayResume(lines));
            left.set(reserve + 1);
            await(() -> room.mayResume(lines));
        }
    }

    @Test
    void oneMeasurementThatFailsIsNotTheLast() throws InterruptedException {
        var measurements = new AtomicLong();
        ToLongFunction<Path> disk = folder -> {
            if (measurements.incrementAndGet() == 2) {
                throw new OutOfMemoryError("as the test wants it");
            }
            return measurements.get() > 2 ? 0 : 1L << 40;
        };
        try (var reserve =
                new DiskReserve(List.of(FILLING), RESERVE, new SimpleMeterRegistry(), disk, InstantSource.system())) {
            awaitFull(reserve, true);
        }
    }

    /// Without a reserve too a replica that comes back finds room for more than a moment.
    @Test
    void whoeverComesBackFindsRoom() {
        try (var room =
                new DiskReserve(List.of(FILLING), 0, new SimpleMeterRegistry(), folder -> 1, InstantSource.system())) {
            assertTrue(!room.isFull(FILLING) && room.mayFollow(FILLING));
            assertFalse(room.mayResume(FILLING));
        }
    }

    private static void awaitFull(DiskReserve reserve, boolean wanted) throws InterruptedException {
        await(() -> reserve.anyIsFull() == wanted);
    }

    private static double gauge(SimpleMeterRegistry registry, String name, Path folder) {
        return registry.get(name).tag("directory", folder.toString()).gauge().value();
    }

    @Test
    void theForecastIsThatOfTheLastHour() {
        var forecast = new FillForecast();
        forecast.measured(0, 10_000);
        assertEquals(Double.POSITIVE_INFINITY, forecast.hours(0));
        // A thousand bytes in half an hour: two thousand an hour.
        forecast.measured(30 * MINUTE_MILLIS, 9_000);
        assertEquals(4.5, forecast.hours(0), 1e-9);
        for (int minute = 31; minute <= 200; minute++) {
            forecast.measured(minute * MINUTE_MILLIS, 9_000);
        }
        assertEquals(Double.POSITIVE_INFINITY, forecast.hours(0));
        forecast.measured(201 * MINUTE_MILLIS, 0);
        assertEquals(0, forecast.hours(0));
        forecast.measured(202 * MINUTE_MILLIS, 12_000);
        assertEquals(Double.POSITIVE_INFINITY, forecast.hours(0));
    }

    @Test
    void aBurstAfterAStartIsNoRate() {
        var forecast = new FillForecast();
        forecast.measured(0, 60_000);
        for (long millis = 1_000; millis < 59 * MINUTE_MILLIS; millis += 1_000) {
            forecast.measured(millis, 59_000);
            assertEquals(Double.POSITIVE_INFINITY, forecast.hours(RESERVE), "after " + millis + " ms");
        }
        forecast.measured(59 * MINUTE_MILLIS, 59_000);
        assertEquals(58 * 59 / 60.0, forecast.hours(RESERVE), 1e-9);
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "100, 4", "1200, 48", "6000, 59"})
    void aDiskThatFillsFasterIsForeseenSooner(int minutesToFull, int firstMinute) {
        var forecast = new FillForecast();
        for (long seconds = 0; seconds <= 60L * firstMinute; seconds++) {
            forecast.measured(1_000 * seconds, RESERVE + 60L * minutesToFull - seconds);
            assertEquals(seconds == 60L * firstMinute, Double.isFinite(forecast.hours(RESERVE)), seconds + " s");
        }
        assertEquals((minutesToFull - firstMinute) / 60.0, forecast.hours(RESERVE), 1e-9);
    }
}
