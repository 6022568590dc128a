package io.weirlog.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Measures the requests of all protocols and logs the slow ones. It allocates per request, but never per record.
public final class RequestMonitor implements AutoCloseable {
    private static final String PRODUCE = ProducerServiceGrpc.getProduceMethod().getFullMethodName();
    /// Long-polling methods. They wait as long as the client allows, so they are never logged as slow.
    private static final Set<String> WAITING = Set.of(
            ConsumerServiceGrpc.getFetchMethod().getFullMethodName(),
            QueueServiceGrpc.getTakeMethod().getFullMethodName());

    private final RequestMeters meters;
    private final RequestMeters.Method produce;
    private final SlowRequests slow;
    private final UserMeters users;
    private final SlowestAppends slowest;
    private final AppendLatencies latencies = new AppendLatencies();

    public RequestMonitor(BrokerId node, NodeConfig.Limits limits, MeterRegistry registry, InstantSource clock) {
        this.slowest = new SlowestAppends(clock);
        this.meters = new RequestMeters(registry);
        this.produce = meters.method(PRODUCE);
        this.slow = new SlowRequests(node, limits.slowRequestMillis());
        this.users = new UserMeters(registry);
    }

    public void reconfigure(NodeConfig.Limits limits) {
        slow.setThreshold(limits.slowRequestMillis());
    }

    public UserMeters users() {
        return users;
    }

    /// Counts a gRPC call that was refused because its address has too many open.
    public void callRefused() {
        meters.refused();
    }

    /// Measures a gRPC call from now on. The caller passes its status to the result exactly once.
    public Consumer<Status.Code> callOpened(MethodDescriptor<?, ?> method, RequestOrigin origin) {
        meters.calls().increment();
        var name = method.getFullMethodName();
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            var open = meters.open(name);
            open.increment();
            return _ -> {
                meters.calls().decrement();
                open.decrement();
            };
        }
        var begunNanos = System.nanoTime();
        return code -> {
            meters.calls().decrement();
            var nanos = System.nanoTime() - begunNanos;
            meters.method(name).request(code.name(), nanos);
            if (slow.isSlow(nanos) && !WAITING.contains(name) && !origin.isTold()) {
                slow.call(RequestMeters.tag(name), code.name(), origin, nanos);
            }
        };
    }

    /// Returns a monitor for one method of a protocol other than gRPC.
    ///
    /// @param name the method's name, prefixed with the protocol's
    /// @param slowIsTold whether to log slow requests; false for long polls, and where appends are logged
    ///     separately
    public MethodMonitor method(String name, boolean slowIsTold) {
        return new MethodMonitor(name, meters.method(name), slow, slowIsTold);
    }

    /// Reports the memory that one kind of requests holds.
    public void measure(String kind, Supplier<Number> bytes) {
        meters.memory(kind, bytes);
    }

    /// Records an answered append of a Produce stream.
    ///
    /// @param code 0 on success, otherwise the problem's gRPC status code
    public void produced(int code, long nanos) {
        produce.request(Status.fromCodeValue(code).getCode().name(), nanos);
    }

    /// Measures an append to a partition that this broker leads, from now until `then` has handled its result.
    ///
    /// @param peer the sender, if the append is not part of a gRPC call
    public Consumer<AppendResult> append(
            String topic, TopicPartition id, Optional<ClientIdentity> peer, Consumer<AppendResult> then) {
        return new AppendTimes(this, topic, id, RequestOrigin.currentOr(peer), then);
    }

    /// Returns the slowest recent appends, for explanations.
    public SlowestAppends slowest() {
        return slowest;
    }

    public AppendLatencies latencies() {
        return latencies;
    }

    void appended(AppendTimes append, RequestOrigin origin) {
        if (append.wasWritten()) {
            meters.append(append);
            latencies.record(append.totalNanos());
            slowest.appended(append, origin);
        }
        if (slow.isSlow(append.totalNanos())) {
            slow.append(append, origin);
        }
    }

    @Override
    public void close() {
        meters.close();
        users.close();
    }
}
