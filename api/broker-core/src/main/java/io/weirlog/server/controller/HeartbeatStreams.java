package io.weirlog.server.controller;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.HeartbeatResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The open heartbeat streams of the [Controller], by id. Only its thread uses them. A failed send is only logged,
/// because the transport reports a broken stream itself.
final class HeartbeatStreams {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatStreams.class);
    /// The barred replicas may be thousands, and a broker that starts or stops sends fifty heartbeats a second.
    static final long BARS_INTERVAL_MILLIS_MIN = 200;

    private static final class Open {
        final StreamObserver<HeartbeatResponse> answers;
        /// Empty until the first heartbeat.
        Optional<BrokerId> broker = Optional.empty();

        long barsDueMillis = Long.MIN_VALUE;

        Open(StreamObserver<HeartbeatResponse> answers) {
            this.answers = answers;
        }
    }

    private final Map<Long, Open> streams = new HashMap<>();

    void add(long id, StreamObserver<HeartbeatResponse> answers) {
        streams.put(id, new Open(answers));
    }

    void remove(long id) {
        streams.remove(id);
    }

    boolean isOpen(long id) {
        return streams.containsKey(id);
    }

    void heard(long id, BrokerId broker) {
        var stream = streams.get(id);
        if (stream != null) {
            stream.broker = Optional.of(broker);
        }
    }

    /// Returns whether the stream may repeat the barred replicas now, and then begins its next interval.
    boolean takeBarsTurn(long id, long nowMillis) {
        var stream = streams.get(id);
        if (stream == null || nowMillis < stream.barsDueMillis) {
            return false;
        }
        stream.barsDueMillis = nowMillis + BARS_INTERVAL_MILLIS_MIN;
        return true;
    }

    void send(long id, HeartbeatResponse answer) {
        var stream = streams.get(id);
        if (stream != null) {
            quietly(() -> stream.answers.onNext(answer));
        }
    }

    /// Sends each broker that has been heard its own answer, if it has one.
    void sendAll(Function<BrokerId, Optional<HeartbeatResponse>> answers) {
        streams.forEach((id, stream) -> stream.broker.flatMap(answers).ifPresent(answer -> send(id, answer)));
    }

    void end(long id, HeartbeatResponse last) {
        send(id, last);
        var stream = streams.remove(id);
        if (stream != null) {
            quietly(stream.answers::onCompleted);
        }
    }

    void endAll(HeartbeatResponse last) {
        List.copyOf(streams.keySet()).forEach(id -> end(id, last));
    }

    private static void quietly(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.debug("a heartbeat stream had ended", e);
        }
    }
}
