package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static io.weirlog.server.fixture.SomeRequests.recordOfSize;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.Await;
import io.weirlog.fixture.Callbacks;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(60)
class ThrottledMemoryTest {
    private static final int RECORD_BYTES = 900_000;

    /// The streams could hold more than the memory for arriving requests, which all clients share.
    @Test
    void heldStreamsFillTheirOwnMemoryAndNotThatOfOthers(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.in(folder)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1200000")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "1500000")
                .start()) {
            node.create("orders", 1);
            AccessServiceGrpc.newBlockingStub(node.channel)
                    .alterQuota(quotaRequest(
                            QuotaSubject.newBuilder().setClientId("slow"), "bytes_written_per_second", 100));
            var ends = new LinkedBlockingQueue<ErrorReason>();
            for (int i = 0; i < 5; i++) {
                produce(node, ends);
            }
            for (int i = 0; i < 4; i++) {
                assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, Await.next(ends));
            }
            var request = appendOf("orders", recordOfSize(RECORD_BYTES));
            assertTrue(node.producer().append(request.build()).getResults(0).hasAppended());
        }
    }

    /// Opens a stream, and sends a large append once it is held.
    private static void produce(TestNode node, Queue<ErrorReason> ends) throws InterruptedException {
        var held = new CountDownLatch(1);
        var requests = ProducerServiceGrpc.newStub(node.channel)
                .produce(new Callbacks<>(
                        response -> {
                            if (response.hasThrottled()) {
                                held.countDown();
                            }
                        },
                        failure -> ends.add(Problems.fromThrowable(failure).getReason())));
        requests.onNext(openProduce("slow"));
        requests.onNext(append(50_000));
        Await.await("the stream is held", () -> held.getCount() == 0);
        requests.onNext(append(RECORD_BYTES));
    }

    private static ProduceRequest append(int bytes) {
        return ProduceRequest.newBuilder()
                .setAppend(ProduceAppend.newBuilder().setTopic("orders").setRecords(recordOfSize(bytes)))
                .build();
    }
}
