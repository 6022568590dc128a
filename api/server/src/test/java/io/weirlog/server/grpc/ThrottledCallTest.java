package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Calls of a client that may write 1,000 bytes a second.
class ThrottledCallTest {
    @AutoClose
    private final ManualQuotas manual = new ManualQuotas();

    private final ManualTimer timer = manual.timer;
    private final List<ErrorReason> reasons = new ArrayList<>();
    private int served;
    private Runnable service = () -> served++;
    private Optional<Problem> withdrawnRight = Optional.empty();

    @BeforeEach
    void limit() {
        manual.limit(QuotaKey.BYTES_WRITTEN_PER_SECOND, 1_000);
    }

    private final class Call extends ServerCall<WriteRequest, WriteResponse> {
        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(WriteResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            reasons.add(
                    Problems.fromThrowable(status.asRuntimeException(trailers)).getReason());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<WriteRequest, WriteResponse> getMethodDescriptor() {
            return TransactionServiceGrpc.getWriteMethod();
        }
    }

    /// Makes a call with about so many bytes.
    private ServerCall.Listener<WriteRequest> write(int bytes) throws Exception {
        var calls = new QuotaInterceptor(manual.quotas, Set.of(), manual.streams);
        var origin = RequestOrigin.current();
        origin.recheckedBy(() -> withdrawnRight);
        var call = Context.current()
                .withValue(RequestOrigin.KEY, origin)
                .call(() -> calls.interceptCall(new Call(), new Metadata(), (_, _) -> new ServerCall.Listener<>() {
                    @Override
                    public void onHalfClose() {
                        service.run();
                    }
                }));
        call.onMessage(WriteRequest.newBuilder()
                .setRequestId(ByteString.copyFrom(new byte[bytes - 3]))
                .build());
        call.onHalfClose();
        return call;
    }

    @Test
    void parallelCallsTakeTurnsAndThoseBeyondAMinuteAreRefused() throws Exception {
        for (int i = 0; i < 200; i++) {
            write(2_000);
        }
        assertEquals(1, served);
        assertEquals(Collections.nCopies(169, ErrorReason.ERROR_REASON_QUOTA_EXCEEDED), reasons);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(6, served);
    }

    @Test
    void theCallsThatWaitAreBounded() throws Exception {
        write(2_000);
        for (int i = 0; i <= QuotaWait.CALLS_PER_ACCOUNT_MAX; i++) {
            write(10);
        }
        assertEquals(List.of(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED), reasons);
    }

    @Test
    void aCallIsServedOnceTheQuotaIsGone() throws Exception {
        write(50_000);
        write(10);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(1, served);
        manual.removeLimits();
        assertEquals(2, served);
        assertEquals(List.of(), reasons);
    }

    /// Whoever begins calls and cancels them fills no memory.
    @Test
    void aCancelledCallIsForgotten() throws Exception {
        timer.pass(OpenStreams.HEARTBEAT_INTERVAL);
        write(50_000);
        for (int i = 0; i < 100; i++) {
            write(1_000).onCancel();
        }
        timer.pass(Duration.ofSeconds(1));
        assertEquals(0, timer.size());
        manual.streams.drain(Duration.ofSeconds(5));
        assertEquals(1, served);
        assertEquals(List.of(), reasons);
    }

    /// A node waits for its calls before it stops.
    @Test
    void aCallEndsWhenTheNodeStops() throws Exception {
        write(50_000);
        write(10);
        manual.streams.drain(Duration.ofSeconds(5));
        write(10);
        assertEquals(List.of(ErrorReason.ERROR_REASON_SHUTTING_DOWN, ErrorReason.ERROR_REASON_SHUTTING_DOWN), reasons);
        manual.removeLimits();
        assertEquals(1, served);
    }

    @Test
    void aCallThatHasLostItsRightMeanwhileWritesNothing() throws Exception {
        write(50_000);
        write(10);
        withdrawnRight = Optional.of(ServerProblems.invalidRequest("no right"));
        manual.removeLimits();
        assertEquals(1, served);
        assertEquals(List.of(withdrawnRight.get().getReason()), reasons);
    }

    @Test
    void aCallIsAnsweredIfItsServiceFails() throws Exception {
        write(50_000);
        write(10);
        service = () -> {
            throw new IllegalStateException("a fault of the service");
        };
        manual.removeLimits();
        assertEquals(List.of(ErrorReason.ERROR_REASON_INTERNAL), reasons);
    }
}
