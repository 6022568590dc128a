package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AbortableCallTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> sendHangs = new CompletableFuture<>();
    private final CompletableFuture<Boolean> diskAnswers = new CompletableFuture<>();

    private final class HangingCall extends ServerCall<String, String> {
        @Override
        public void sendMessage(String message) {
            sendHangs.complete(true);
            diskAnswers.join();
            events.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add(status.getCode().name());
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<String, String> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aCloseFollowsAHangingSendWithoutWaitingForIt() throws InterruptedException {
        var call = new AbortableCall<>(new HangingCall());
        var sender = Thread.startVirtualThread(() -> {
            call.sendMessage("first");
            call.sendMessage("dropped");
        });
        sendHangs.join();
        call.close(Status.PERMISSION_DENIED, new Metadata());
        assertEquals(List.of(), events);
        diskAnswers.complete(true);
        sender.join();
        assertEquals(List.of("first", "PERMISSION_DENIED"), events);
    }
}
