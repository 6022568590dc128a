package io.weirlog.server.grpc.queue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.Job;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.WorkInitial;
import io.weirlog.v1.WorkRequest;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import java.util.List;

/// The client's end of one Work stream.
public final class TestWorker implements AutoCloseable {
    public final StreamProbe<WorkResponse> responses = new StreamProbe<>();
    final StreamObserver<WorkRequest> requests;

    TestWorker(TestQueue queue) {
        requests = QueueServiceGrpc.newStub(queue.channel()).work(responses);
    }

    public TestWorker(TestQueue queue, WorkInitial.Builder initial) {
        this(queue);
        requests.onNext(WorkRequest.newBuilder()
                .setInitial(initial.setQueue(queue.name()))
                .build());
    }

    public static WorkInitial.Builder credit(int jobs) {
        return WorkInitial.newBuilder().setCredit(jobs);
    }

    public void send(WorkUpdate.Builder update) {
        requests.onNext(WorkRequest.newBuilder().setUpdate(update).build());
    }

    public List<Job> jobs() throws InterruptedException {
        return responses.next(WorkResponse::hasJobs).getJobs().getJobsList();
    }

    public WorkSettled settled() throws InterruptedException {
        return responses.next(WorkResponse::hasSettled).getSettled();
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asException());
    }
}
