package io.weirlog.server.health;

import com.google.common.primitives.Longs;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.metrics.ClusterMeters;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the age of a standby's recovery point from the last record of the mirror's state, so it needs no mirror. It
/// reads only when it is asked, so a primary pays nothing. Thread-safe.
public final class RecoveryPointWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryPointWatch.class);
    private static final Duration AGE_MAX = Duration.ofMinutes(1);
    private static final long CALL_SECONDS = 1;
    private static final String REMEDY = ": run weirlog mirror status";

    private final Supplier<MetadataImage> metadata;
    private final InstantSource clock;
    private final Executor executor;
    private volatile Optional<Channel> broker = Optional.empty();
    private volatile boolean rightsDiffer;

    /// The last point that was read. Before that, it is the time at which this broker first found itself in a standby.
    private Optional<Instant> point = Optional.empty();

    /// The point's age when the last reading ended.
    private Duration age = Duration.ZERO;

    private CompletableFuture<Duration> reading = CompletableFuture.completedFuture(Duration.ZERO);

    /// @param executor runs blocking calls
    public RecoveryPointWatch(Supplier<MetadataImage> metadata, InstantSource clock, Executor executor) {
        this.metadata = metadata;
        this.clock = clock;
        this.executor = executor;
    }

    /// @param services this broker's, without the checks of a client's rights
    public void readThrough(Channel services) {
        broker = Optional.of(services);
    }

    /// Returns the result of the last reading, because a scrape must not wait, and begins the next. A primary has 0.
    public synchronized double ageSeconds() {
        var _ = read();
        return age.toMillis() / 1_000.0;
    }

    public CompletableFuture<List<String>> notices() {
        return read().thenApply(found -> {
            var notices = new ArrayList<String>();
            if (found.compareTo(AGE_MAX) > 0) {
                notices.add("this standby's recovery point is " + found.toSeconds() + " s old" + REMEDY);
            }
            if (rightsDiffer) {
                notices.add("this standby's logins or rights differ from the primary's" + REMEDY);
            }
            return notices;
        });
    }

    private synchronized CompletableFuture<Duration> read() {
        if (!ClusterMeters.isStandby(metadata.get())) {
            point = Optional.empty();
            age = Duration.ZERO;
            rightsDiffer = false;
            return CompletableFuture.completedFuture(age);
        }
        if (reading.isDone()) {
            reading = CompletableFuture.supplyAsync(() -> ended(broker.flatMap(this::stored)), executor);
        }
        return reading;
    }

    private synchronized Duration ended(Optional<Instant> found) {
        var now = clock.instant();
        var known = found.or(() -> point).orElse(now);
        point = Optional.of(known);
        age = known.isAfter(now) ? Duration.ZERO : Duration.between(known, now);
        return age;
    }

    private Optional<Instant> stored(Channel services) {
        if (metadata.get().topic(MirrorMark.STATE_TOPIC).isEmpty()) {
            return Optional.empty();
        }
        var calls = ConsumerServiceGrpc.newBlockingStub(services).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
        try {
            var query = ListOffsetsRequest.newBuilder();
            query.addPartitionsBuilder().setTopic(MirrorMark.STATE_TOPIC).setPosition(Positions.LATEST);
            long end = calls.listOffsets(query.build()).getOffsets(0).getOffset();
            if (end == 0) {
                return Optional.empty();
            }
            var last = FetchRequest.newBuilder();
            last.addPartitionsBuilder()
                    .setTopic(MirrorMark.STATE_TOPIC)
                    .setOffset(end - 1)
                    .setMaxRecords(1);
            return calls.fetch(last.build()).getPartitions(0).getRecords().getRecordsList().stream()
                    .findFirst()
                    .map(this::noted);
        } catch (StatusRuntimeException e) {
            LOG.debug("the recovery point cannot be read, so the last one grows older", e);
            return Optional.empty();
        }
    }

    /// Notes whether the rights differ, and returns the recovery point.
    ///
    /// A mirror of 0.6.0 writes no header. Its recovery point is no newer than its last write.
    private Instant noted(ConsumedRecord last) {
        rightsDiffer = last.getHeadersList().stream()
                .anyMatch(header -> header.getKey().equals(MirrorMark.RIGHTS_HEADER));
        return last.getHeadersList().stream()
                .filter(header -> header.getKey().equals(MirrorMark.RECOVERY_HEADER))
                .findFirst()
                .map(header -> Longs.tryParse(header.getValue().toStringUtf8()))
                .map(Instant::ofEpochMilli)
                .orElse(Instant.ofEpochSecond(last.getTimestamp().getSeconds()));
    }
}
