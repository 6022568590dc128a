package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Throttle;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Calls of a client that has used more than it may.
class ThrottledCallTest {
    private final ManualTimer timer = new ManualTimer();
    private final OpenStreams streams = new OpenStreams(timer);
    private final List<Status> ends = new ArrayList<>();
    private final List<ErrorReason> reasons = new ArrayList<>();
    private final List<String> served = new ArrayList<>();
    private Duration owed = Duration.ofSeconds(50);

    @AfterEach
    void close() {
        streams.close();
    }

    private final class Owing implements Throttle {
        @Override
        public boolean limits(ClientIdentity client, QuotaKey key) {
            return true;
        }

        @Override
        public Duration charge(ClientIdentity client, QuotaKey key, long amount) {
            return owed;
        }

        @Override
        public Duration admit(ClientIdentity client, QuotaKey key, long amount) {
            throw new AssertionError("calls are not refused for this");
        }
    }

    private final class Call extends ServerCall<ListTopicsRequest, ListTopicsResponse> {
        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(ListTopicsResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            ends.add(status);
            reasons.add(
                    Problems.fromThrowable(status.asRuntimeException(trailers)).getReason());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<ListTopicsRequest, ListTopicsResponse> getMethodDescriptor() {
            return AdminServiceGrpc.getListTopicsMethod();
        }
    }

    private ServerCall.Listener<ListTopicsRequest> begin(
            ServerCallHandler<ListTopicsRequest, ListTopicsResponse> service) throws Exception {
        var calls = new QuotaInterceptor(new Owing(), Set.of(), streams, Runnable::run);
        return Context.current()
                .withValue(RequestOrigin.KEY, RequestOrigin.current())
                .call(() -> calls.interceptCall(new Call(), new Metadata(), service));
    }

    private ServerCall.Listener<ListTopicsRequest> begin() throws Exception {
        return begin((_, _) -> {
            served.add("begun");
            return new ServerCall.Listener<>() {
                @Override
                public void onHalfClose() {
                    served.add("asked");
                }
            };
        });
    }

    @Test
    void beginsSoonAfterTheQuotaHasChanged() throws Exception {
        var call = begin();
        timer.pass(Duration.ofSeconds(10));
        assertEquals(List.of(), served);
        owed = Duration.ZERO;
        timer.pass(Duration.ofSeconds(1));
        call.onHalfClose();
        assertEquals(List.of("begun", "asked"), served);
        assertEquals(List.of(), ends);
    }

    /// Whoever begins calls and cancels them fills no memory.
    @Test
    void oneThatIsCancelledIsForgotten() throws Exception {
        timer.pass(OpenStreams.HEARTBEAT_INTERVAL);
        for (int i = 0; i < 100; i++) {
            begin().onCancel();
        }
        timer.pass(Duration.ofSeconds(1));
        assertEquals(0, timer.size());
        streams.drain(Duration.ofSeconds(5));
        assertEquals(List.of(), served);
        assertEquals(List.of(), ends);
    }

    /// A node waits for its calls before it stops.
    @Test
    void endsWhenTheNodeStops() throws Exception {
        begin();
        streams.drain(Duration.ofSeconds(5));
        begin();
        assertEquals(List.of(ErrorReason.ERROR_REASON_SHUTTING_DOWN, ErrorReason.ERROR_REASON_SHUTTING_DOWN), reasons);
        owed = Duration.ZERO;
        timer.pass(Duration.ofSeconds(5));
        assertEquals(List.of(), served);
    }

    /// Others of the same client go on using up what there is.
    @Test
    void beginsOnceItsOwnTimeIsOver() throws Exception {
        begin();
        timer.pass(Duration.ofSeconds(49));
        assertEquals(List.of(), served);
        timer.pass(Duration.ofSeconds(2));
        assertEquals(List.of("begun"), served);
    }

    @Test
    void isRefusedIfItWouldHaveToWaitForLong() throws Exception {
        owed = Duration.ofSeconds(61);
        begin();
        assertEquals(List.of(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED), reasons);
    }

    @Test
    void isAnsweredIfItsServiceFails() throws Exception {
        var call = begin((_, _) -> new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                throw new IllegalStateException("a fault of the service");
            }
        });
        owed = Duration.ZERO;
        timer.pass(Duration.ofSeconds(1));
        call.onHalfClose();
        assertEquals(List.of(ErrorReason.ERROR_REASON_INTERNAL), reasons);
        assertTrue(ends.getFirst().getDescription() != null);
    }
}
