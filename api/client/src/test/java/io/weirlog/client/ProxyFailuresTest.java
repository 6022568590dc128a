package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A client has only a proxy's address, and the proxy loses brokers.
@Timeout(120)
class ProxyFailuresTest {
    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE, HTTP status code 502",
        "INTERNAL, RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR"
    })
    void aCallGetsThreeAttempts(Status.Code code, String text) throws IOException {
        var failuresLeft = new AtomicInteger(2);
        var server = Loopback.serve(new AdminServiceGrpc.AdminServiceImplBase() {
            @Override
            public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> responses) {
                if (failuresLeft.getAndDecrement() > 0) {
                    responses.onError(code.toStatus().withDescription(text).asRuntimeException());
                } else {
                    responses.onNext(ListTopicsResponse.getDefaultInstance());
                    responses.onCompleted();
                }
            }
        });
        try (var client = WeirlogClient.builder()
                .bootstrap("127.0.0.1:" + server.getPort())
                .bootstrapOnly(true)
                .build()) {
            assertEquals(List.of(), client.admin().listTopics());
            failuresLeft.set(3);
            var failure =
                    assertThrows(WeirlogException.class, () -> client.admin().listTopics());
            assertEquals(Status.Code.UNAVAILABLE, failure.code());
            assertEquals(0, failuresLeft.get());
        } finally {
            server.shutdownNow();
        }
    }
}
