package io.weirlog.server.grpc.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetadataRequestsTest {
    private final List<Object> said = new ArrayList<>();
    private final StreamObserver<String> response = new StreamObserver<>() {
        @Override
        public void onNext(String answer) {
            said.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            said.add(Problems.fromThrowable(failure).getReason());
        }

        @Override
        public void onCompleted() {
            said.add("end");
        }
    };

    @Test
    void aRequestIsAnsweredWhateverFails() {
        MetadataRequests.answerWhen(
                CompletableFuture.completedFuture(7),
                response,
                number -> MetadataRequests.answer(response, "" + number));
        assertEquals(List.of("7", "end"), said);
        said.clear();
        MetadataRequests.answerWhen(CompletableFuture.completedFuture(7), response, _ -> {
            throw new IllegalStateException("an answer that cannot be made");
        });
        assertEquals(List.of(ErrorReason.ERROR_REASON_INTERNAL), said);
        said.clear();
        MetadataRequests.answerWhen(
                CompletableFuture.failedFuture(new IllegalStateException("nobody could be asked")),
                response,
                _ -> said.add("answered"));
        assertEquals(List.of(ErrorReason.ERROR_REASON_INTERNAL), said);
    }
}
