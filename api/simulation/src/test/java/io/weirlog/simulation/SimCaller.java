package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Makes a client's calls, each to a random broker. It is used on the threads of [ClusterSim#clients].
record SimCaller(ClusterSim cluster, Random random, long deadlineMicros) {
    SimCaller(ClusterSim cluster, Random random) {
        this(cluster, random, cluster.plan.scaled(1_500_000));
    }

    /// Returns nothing if the call fails. The request may still take effect then.
    <Q, R> Optional<R> call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, _ -> {});
    }

    <Q, R> Optional<R> call(MethodDescriptor<Q, R> method, Q request, Consumer<Problem> onFailure) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(deadlineMicros, TimeUnit.MICROSECONDS);
        try {
            return Optional.of(ClientCalls.blockingUnaryCall(channel(), method, options, request));
        } catch (StatusRuntimeException e) {
            var problem = Problems.fromThrowable(e);
            ClusterOracle.check(
                    problem.getReason() != ErrorReason.ERROR_REASON_INTERNAL,
                    "%s fails with %s",
                    method.getFullMethodName(),
                    e);
            onFailure.accept(problem);
            return Optional.empty();
        }
    }

    /// Repeats an attempt until it succeeds. If it never does, the run fails for want of rest.
    void insist(BooleanSupplier attempt) {
        while (!attempt.getAsBoolean()) {
            pause(200_000);
        }
    }

    ByteString newRequestId() {
        return new SimQueueCalls(cluster, random).newRequestId();
    }

    Channel channel() {
        return SimChannel.toClientPort(cluster, cluster.anyNode(random));
    }

    void pause(long microsMax) {
        cluster.clients.sleep(random.nextLong(microsMax / 10, microsMax));
    }
}
