package io.weirlog.server.restore;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A `Produce` stream to this broker, for one thread. Its user bounds the appends in flight.
final class AppendStream implements AutoCloseable {
    private final ClientCall<ProduceRequest, ProduceResponse> call;

    /// The append results in order. Once the stream has ended, the last entry throws the reason.
    private final BlockingQueue<Supplier<AppendResult>> results = new LinkedBlockingQueue<>();

    AppendStream(Channel services) {
        call = services.newCall(ProducerServiceGrpc.getProduceMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ProduceResponse response) {
                        if (response.hasResult()) {
                            results.add(response::getResult);
                        }
                        call.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        results.add(() -> {
                            throw (status.isOk() ? Status.UNAVAILABLE : status).asRuntimeException(trailers);
                        });
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(ProduceRequest.newBuilder()
                .setInitial(ProduceInitial.newBuilder().setClientId("restore"))
                .build());
    }

    void send(ProduceAppend append) {
        call.sendMessage(ProduceRequest.newBuilder().setAppend(append).build());
    }

    AppendResult nextResult() {
        try {
            var next = results.poll(ClusterCalls.ATTEMPT_SECONDS, TimeUnit.SECONDS);
            if (next != null) {
                return next.get();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new ProblemException(
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, "an append got no answer"));
    }

    @Override
    public void close() {
        call.cancel("the import has ended", null);
    }
}
