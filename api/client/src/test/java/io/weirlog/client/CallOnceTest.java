package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SkipLostRecordsRequest;
import io.weirlog.v1.SkipLostRecordsResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The first request to skip lost records fails, and any further one succeeds.
@Timeout(60)
class CallOnceTest {
    private final AtomicInteger requests = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({
        "RESOURCE_EXHAUSTED, ERROR_REASON_OVERLOADED",
        "RESOURCE_EXHAUSTED, ERROR_REASON_QUOTA_EXCEEDED",
        "UNAVAILABLE, ERROR_REASON_SHUTTING_DOWN",
        "UNAVAILABLE, ERROR_REASON_NO_LEADER"
    })
    void aTransientRefusalIsRetried(Status.Code code, ErrorReason reason) throws IOException {
        assertEquals(1, skip(code, reason).size());
        assertEquals(2, requests.get());
    }

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE, ERROR_REASON_UNSPECIFIED",
        "DEADLINE_EXCEEDED, ERROR_REASON_UNSPECIFIED",
        "NOT_FOUND, ERROR_REASON_UNKNOWN_TOPIC",
        "PERMISSION_DENIED, ERROR_REASON_NOT_ALLOWED"
    })
    void aLostAnswerOrAFinalRefusalIsThrown(Status.Code code, ErrorReason reason) {
        var failure = assertThrows(WeirlogException.class, () -> skip(code, reason));
        assertEquals(code, failure.code());
        assertEquals(1, requests.get());
    }

    private List<SkippedRange> skip(Status.Code code, ErrorReason reason) throws IOException {
        var server = serve(Problems.toStatus(Problems.problem(code, reason, "no")));
        try (var client = WeirlogClient.builder()
                .bootstrap("127.0.0.1:" + server.getPort())
                .build()) {
            return client.admin().skipLostRecords(new PartitionRef("t", 0), 0, 0);
        } finally {
            server.shutdownNow();
        }
    }

    private Server serve(Throwable firstFailure) throws IOException {
        var admin = new AdminServiceGrpc.AdminServiceImplBase() {
            @Override
            public void skipLostRecords(SkipLostRecordsRequest request, StreamObserver<SkipLostRecordsResponse> out) {
                if (requests.getAndIncrement() == 0) {
                    out.onError(firstFailure);
                    return;
                }
                var skipped = SkipLostRecordsResponse.newBuilder();
                skipped.addSkippedBuilder().setBrokerId(1);
                out.onNext(skipped.build());
                out.onCompleted();
            }
        };
        var cluster = new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
                out.onNext(DescribeClusterResponse.getDefaultInstance());
                out.onCompleted();
            }
        };
        return Loopback.serve(admin, cluster);
    }
}
