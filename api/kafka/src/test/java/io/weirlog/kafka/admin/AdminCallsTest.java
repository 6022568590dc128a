package io.weirlog.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerInterceptors;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.request.ArchiveWaitLimit;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AdminCallsTest {
    private record Wait(long millis, boolean outlastsCall) {}

    private static final class Clock extends Deadline.Ticker {
        volatile long seconds;

        @Override
        public long nanoTime() {
            return TimeUnit.SECONDS.toNanos(seconds);
        }
    }

    private static final class Deletions extends AdminServiceGrpc.AdminServiceImplBase {
        final List<Wait> waits = new CopyOnWriteArrayList<>();

        @Override
        public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> answer) {
            waits.add(new Wait(ArchiveWaitLimit.cap(15_000, Context.current()), request.hasRequestId()));
            var problem = request.getName().equals("failing") ? "the store is down" : "";
            answer.onNext(
                    DeleteTopicResponse.newBuilder().setArchiveProblem(problem).build());
            answer.onCompleted();
        }
    }

    @Test
    void lateDeletionsWaitForTheirUploadsUntilOneFails() throws Exception {
        var service = new Deletions();
        var name = InProcessServerBuilder.generateName();
        var server = InProcessServerBuilder.forName(name)
                .addService(ServerInterceptors.intercept(service, new ArchiveWaitLimit()))
                .build()
                .start();
        var channel = InProcessChannelBuilder.forName(name).build();
        try {
            var clock = new Clock();
            var calls = new AdminCalls(channel, Deadline.after(300, TimeUnit.SECONDS, clock));
            calls.deleteTopic(DeleteTopicRequest.newBuilder().setName("early"));
            clock.seconds = 151;
            for (var topic : List.of("late", "failing", "last")) {
                calls.deleteTopic(DeleteTopicRequest.newBuilder().setName(topic));
            }

            var full = new Wait(15_000, true);
            assertEquals(List.of(new Wait(15_000, false), full, full, new Wait(0, false)), service.waits);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
