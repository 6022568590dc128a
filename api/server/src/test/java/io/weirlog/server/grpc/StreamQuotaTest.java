package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.quota.Quotas;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.Throttled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StreamQuotaTest {
    private static final QuotaEntity EACH =
            new QuotaEntity(Optional.empty(), Optional.of(new QuotaEntity.Name.Default()));

    private final ManualTimer timer = new ManualTimer();
    private final OpenStreams streams = new OpenStreams(timer);
    private final Quotas quotas = new Quotas(timer::nanoTime, new SimpleMeterRegistry());

    @AfterEach
    void close() {
        quotas.close();
        streams.close();
    }

    private void limit(QuotaKey key, double value) {
        change(new AccessEvent.QuotaChanged(new Quota(EACH, Map.of(key, value))));
    }

    private void change(AccessEvent event) {
        quotas.onSnapshot(MetadataImage.of(MetadataState.EMPTY.evolve(new MetadataEvent.AccessChanged(event))));
    }

    /// A client that sends the next message a moment after the last one, as long as it may.
    private final class Writer {
        private final int messageBytes;
        private final List<Throttled> told = new ArrayList<>();
        private final List<Long> sentNanos = new ArrayList<>();
        private final StreamQuota quota;
        private long messages;

        Writer(int messageBytes) {
            this.messageBytes = messageBytes;
            var origin = RequestOrigin.current();
            origin.named("loader");
            origin.chargedBy(quotas);
            quota = new StreamQuota(
                    origin, QuotaKey.BYTES_WRITTEN_PER_SECOND, streams, told::add, () -> sendAfter(Duration.ZERO));
            quota.opened();
        }

        void sendAfter(Duration moment) {
            var _ = streams.later(
                    () -> {
                        messages++;
                        sentNanos.add(timer.nanoTime());
                        quota.used(1, messageBytes);
                        if (!quota.isHeld()) {
                            sendAfter(Duration.ofMillis(1));
                        }
                    },
                    moment.toMillis());
        }
    }

    /// Went on all that share a quota as soon as it is paid, they would use up half a minute's worth at once.
    @Test
    void aThousandStreamsTogetherKeepWithinFivePercentOfEachMinute() throws Exception {
        var limit = 10e6;
        limit(QuotaKey.BYTES_WRITTEN_PER_SECOND, limit);
        var writers = IntStream.range(0, 1_000)
                .mapToObj(i -> new Writer(100_000 + 100 * i))
                .toList();
        writers.forEach(writer -> writer.sendAfter(Duration.ZERO));
        timer.pass(Duration.ofMinutes(1));
        for (int minute = 1; minute < 3; minute++) {
            var before = bytes(writers);
            timer.pass(Duration.ofMinutes(1));
            assertEquals(1, (bytes(writers) - before) / (60 * limit), 0.05, "minute " + minute);
        }
        var messages = writers.stream().mapToLong(writer -> writer.messages).toArray();
        assertTrue(Arrays.stream(messages).min().orElseThrow() > 2, "some hardly had a turn");
    }

    private static double bytes(List<Writer> writers) {
        return writers.stream()
                .mapToDouble(writer -> (double) writer.messages * writer.messageBytes)
                .sum();
    }

    /// What others on the same broker have to wait behind is small: no client's messages come in bursts.
    @Test
    void streamsOfOneClientTakeTurns() throws Exception {
        limit(QuotaKey.BYTES_WRITTEN_PER_SECOND, 5e6);
        var writers = Stream.generate(() -> new Writer(500_000)).limit(10).toList();
        writers.forEach(writer -> writer.sendAfter(Duration.ZERO));
        // Each had a first message, and what was saved up.
        timer.pass(Duration.ofSeconds(5));
        writers.forEach(writer -> writer.sentNanos.clear());
        timer.pass(Duration.ofMinutes(1));
        var sent = writers.stream()
                .flatMap(writer -> writer.sentNanos.stream())
                .sorted()
                .toList();
        assertEquals(600, sent.size(), 10);
        for (int i = 2; i < sent.size(); i++) {
            var millis = Duration.ofNanos(sent.get(i) - sent.get(i - 2)).toMillis();
            assertTrue(millis > 100, () -> "three of 100 ms each came within " + millis + " ms");
        }
    }

    @Test
    void oneStreamKeepsToEachQuota() throws Exception {
        for (var limit : Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 5e6, QuotaKey.REQUESTS_PER_SECOND, 50.0)
                .entrySet()) {
            limit(limit.getKey(), limit.getValue());
            var writer = new Writer(100_000);
            writer.sendAfter(Duration.ZERO);
            timer.pass(Duration.ofMinutes(1));
            assertEquals(1, writer.messages / (60 * 50.0), 0.05, limit::toString);
            writer.quota.close();
        }
    }

    /// The wait that it was told when it began would last for almost an hour.
    @Test
    void goesOnSoonAfterTheQuotaIsGone() throws Exception {
        limit(QuotaKey.BYTES_WRITTEN_PER_SECOND, 10);
        var writer = new Writer(20_000);
        writer.sendAfter(Duration.ZERO);
        timer.pass(Duration.ofMinutes(10));
        assertEquals(1, writer.messages);
        assertEquals(1, writer.told.size(), "it knows how long it has to wait");
        assertTrue(writer.told.getFirst().getDelay().getSeconds() > 1_900, writer.told::toString);
        change(new AccessEvent.QuotaDeleted(EACH));
        timer.pass(Duration.ofSeconds(1));
        assertFalse(writer.quota.isHeld());
        timer.pass(Duration.ofMillis(10));
        assertTrue(writer.messages > 5);
    }

    /// Whoever opens streams and leaves them fills no memory.
    @Test
    void nothingIsLeftOfStreamsThatHaveEnded() throws Exception {
        limit(QuotaKey.BYTES_WRITTEN_PER_SECOND, 10);
        timer.pass(OpenStreams.HEARTBEAT_INTERVAL);
        for (int i = 0; i < 100; i++) {
            var writer = new Writer(20_000);
            writer.quota.used(1, 20_000);
            assertTrue(writer.quota.isHeld());
            writer.quota.close();
        }
        timer.pass(Duration.ofSeconds(1));
        assertEquals(0, timer.size());
    }
}
