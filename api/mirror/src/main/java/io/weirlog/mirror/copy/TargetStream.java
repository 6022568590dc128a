package io.weirlog.mirror.copy;

import io.grpc.Status;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.ImportWindow;
import io.weirlog.wire.Payload;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The `Produce` stream of the lanes that one broker of the target leads. The lanes take turns, within the broker's
/// limits for appends in flight.
final class TargetStream {
    /// The broker refuses an append after this time, which breaks only its lane.
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ANSWER_TIMEOUT = APPEND_TIMEOUT.multipliedBy(2);
    private static final Duration STALL_MIN = Duration.ofSeconds(1);
    private static final int IN_FLIGHT_MAX = 1024;
    /// A lane's turn may take this part of the appends in flight.
    private static final int TURNS_IN_FLIGHT_MIN = 8;
    /// The space in a request for the fields other than the batch.
    private static final int REQUEST_OVERHEAD_BYTES = 1024;

    private final DataPlane dataPlane = new DataPlane(BufferSource.HEAP);
    private final Site site;
    private final String address;
    private final Executor turns;
    private final SequencedSet<LaneCopy> lanes = new LinkedHashSet<>();
    /// The lanes that may have something to send.
    private final SequencedSet<LaneCopy> due = new LinkedHashSet<>();
    /// By correlation id, oldest first. The appends of ended lanes stay, because the broker still counts them.
    private final SequencedMap<Long, Append> inFlight = new LinkedHashMap<>();

    private @Nullable LeaderCall<Framed<ProduceRequest>, ProduceResponse> call;
    private @Nullable ProduceInitialized limits;
    private long inFlightBytes;
    private long lastId;
    private long answeredNanos = System.nanoTime();
    private long throttledUntilNanos = System.nanoTime();

    /// @param number that of the lane's window
    private record Append(LaneCopy copy, long number, int bytes, long sentNanos) {}

    TargetStream(Site site, String address, Executor turns) {
        this.site = site;
        this.address = address;
        this.turns = turns;
    }

    void add(LaneCopy copy) {
        lanes.add(copy);
        due.add(copy);
    }

    void remove(LaneCopy copy) {
        lanes.remove(copy);
        due.remove(copy);
    }

    void offer(LaneCopy copy) {
        due.add(copy);
    }

    /// Sends as many batches as the broker takes.
    ///
    /// @param streams how many streams the target has. All may reach one broker, and so share its limit of bytes
    void flush(int streams) {
        if (call == null && !lanes.isEmpty()) {
            call = new LeaderCall<>(site, address, dataPlane.produce(), turns, this::received, this::ended);
            var initial = ProduceInitial.newBuilder()
                    .setClientId(LeaderCall.CLIENT_ID)
                    .setAcks(Acks.ACKS_ALL)
                    .setTimeout(ProtoTimes.duration(APPEND_TIMEOUT));
            call.send(Framed.of(ProduceRequest.newBuilder().setInitial(initial).build()));
        }
        if (call == null || limits == null || call.isDraining()) {
            return;
        }
        int appendsMax = Math.min(limits.getMaxInFlightAppends(), IN_FLIGHT_MAX);
        int turnAppends = Math.ceilDiv(appendsMax, TURNS_IN_FLIGHT_MIN);
        long bytesMax = limits.getMaxInFlightBytes() / Math.max(2, streams);
        // The broker stores the appends that reach a partition together with one sync. So a turn waits until all of
        // it fits. Otherwise each answer would admit one batch of the next lane, and a backlog would need a sync for
        // each batch.
        while (!due.isEmpty() && inFlight.size() + turnAppends <= appendsMax && inFlightBytes < bytesMax) {
            sendTurn(due.removeFirst(), turnAppends, bytesMax);
        }
    }

    private void sendTurn(LaneCopy copy, int appends, long bytesMax) {
        for (int sent = 0; sent < appends && inFlightBytes < bytesMax; sent++) {
            var batch = copy.next();
            if (batch.isEmpty()) {
                return;
            }
            send(copy, batch.get());
        }
        copy.wake();
    }

    private void send(LaneCopy copy, ImportWindow.InFlightBatch batch) {
        var lane = copy.lane();
        int bytes = batch.bytes().remaining();
        int bytesMax = Objects.requireNonNull(limits).getMaxRequestBytes() - REQUEST_OVERHEAD_BYTES;
        if (bytes > bytesMax) {
            // The broker would end the stream of all lanes.
            copy.fail(Problems.problem(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                    "the batch at offset " + batch.baseOffset() + " of " + lane + " has " + bytes + " bytes, and "
                            + address + " takes at most " + bytesMax + ": raise max.request.bytes there"));
            return;
        }
        inFlight.put(++lastId, new Append(copy, batch.number(), bytes, System.nanoTime()));
        inFlightBytes += bytes;
        var append = batch.request()
                .setCorrelationId(lastId)
                .setTopic(lane.target().name())
                .setTopicId(lane.target().id())
                .setPartition(lane.partition());
        Objects.requireNonNull(call)
                .send(Framed.of(ProduceRequest.newBuilder().setAppend(append).build(), Payload.of(batch.bytes())));
    }

    private void received(ProduceResponse response) {
        switch (response.getResponseCase()) {
            case INITIAL -> limits = response.getInitial();
            case RESULT -> answered(response.getResult());
            case DRAINING -> Objects.requireNonNull(call).drain();
            case THROTTLED ->
                throttledUntilNanos = System.nanoTime()
                        + TimeUnit.SECONDS.toNanos(
                                response.getThrottled().getDelay().getSeconds());
            case HEARTBEAT, RESULTS, RESPONSE_NOT_SET -> {}
        }
    }

    private void answered(AppendResult result) {
        answeredNanos = System.nanoTime();
        var append = inFlight.remove(result.getCorrelationId());
        if (append != null) {
            inFlightBytes -= append.bytes();
            append.copy()
                    .answered(
                            result.toBuilder().setCorrelationId(append.number()).build());
        }
    }

    boolean isStalled() {
        return System.nanoTime() - answeredNanos > STALL_MIN.toNanos();
    }

    void tick() {
        var oldest = inFlight.firstEntry();
        long nowNanos = System.nanoTime();
        if (call == null) {
            return;
        }
        if (oldest != null
                && Math.min(nowNanos - oldest.getValue().sentNanos(), nowNanos - throttledUntilNanos)
                        > ANSWER_TIMEOUT.toNanos()) {
            call.timeOut("has not answered an append within " + ANSWER_TIMEOUT.toSeconds() + " s");
        } else {
            call.tick();
        }
    }

    private void ended(Problem problem) {
        close();
        List.copyOf(lanes).forEach(copy -> copy.fail(problem));
    }

    /// Returns whether the stream has no lanes, and has therefore ended.
    boolean closeIfUnused() {
        if (lanes.isEmpty()) {
            close();
        }
        return lanes.isEmpty();
    }

    private void close() {
        if (call != null) {
            call.cancel();
        }
        call = null;
        limits = null;
        inFlight.clear();
        inFlightBytes = 0;
    }
}
