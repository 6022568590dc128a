package io.weirlog.kafka.network;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.network.Exchange.Result;
import io.weirlog.server.metrics.MethodMonitor;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Measures one port: its requests like those of gRPC, its connections, and their bytes without those of TLS.
public final class PortMeters implements AutoCloseable {
    private static final String PROTOCOL = "kafka";
    /// These APIs are not logged as slow: fetches and group requests wait by design, and appends have their own log.
    private static final Set<ApiKeys> SLOW_IS_NOT_LOGGED =
            Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP, ApiKeys.PRODUCE);

    /// The errors by which a quota or a missing right refuses a request.
    private static final Set<Errors> REFUSALS = Set.of(
            Errors.POLICY_VIOLATION,
            Errors.THROTTLING_QUOTA_EXCEEDED,
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    private final MeterRegistry registry;
    private final UserMeters users;
    private final Map<ApiKeys, MethodMonitor> methods = new EnumMap<>(ApiKeys.class);
    private final LongAdder connections = new LongAdder();
    private final Counter received;
    private final Counter sent;
    private final List<Meter> meters;

    /// @param listener distinguishes the ports of one broker
    public PortMeters(HandlerRegistry apis, RequestMonitor requests, MeterRegistry registry, String listener) {
        this.registry = registry;
        this.users = requests.users();
        apis.all()
                .forEach(api -> methods.put(
                        api.key(),
                        requests.method(PROTOCOL + "/" + api.key().name, !SLOW_IS_NOT_LOGGED.contains(api.key()))));
        this.received = Counter.builder("weirlog.kafka.received.bytes")
                .description("Requests of Kafka's clients")
                .tag("listener", listener)
                .register(registry);
        this.sent = Counter.builder("weirlog.kafka.sent.bytes")
                .description("Answers to Kafka's clients")
                .tag("listener", listener)
                .register(registry);
        var open = Gauge.builder("weirlog.kafka.connections.open", connections, LongAdder::sum)
                .description("Connections of Kafka's clients that are open")
                .tag("listener", listener)
                .register(registry);
        this.meters = List.of(received, sent, open);
    }

    void connected() {
        connections.increment();
    }

    void disconnected() {
        connections.decrement();
    }

    void received(RequestContext request) {
        int bytes = Integer.BYTES + request.frame().length();
        received.increment(bytes);
        users.of(request.client()).received(bytes);
    }

    void sent(ClientIdentity client, ResponseWriter.Encoded answer) {
        sent.increment(answer.bytes());
        users.of(client).sent(answer.bytes());
    }

    void refused(ClientIdentity client) {
        users.of(client).refused();
    }

    void answered(Exchange exchange, Result result) {
        if (result instanceof Result.Response(var _, var error) && REFUSALS.contains(error)) {
            refused(exchange.context().client());
        }
        var watch = methods.get(exchange.key());
        if (watch != null) {
            watch.answered(exchange.context().client(), code(result), exchange.ageNanos());
        }
    }

    private static String code(Result result) {
        var error = switch (result) {
            case Result.Response(var _, var reported) -> reported;
            case Result.LastResponse(var answer, var _) -> answer.error();
            case Result.None() -> Errors.NONE;
            // Clients report a disconnect under the same error.
            case Result.Disconnect _ -> Errors.NETWORK_EXCEPTION;
        };
        return error == Errors.NONE ? "OK" : error.name();
    }

    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
