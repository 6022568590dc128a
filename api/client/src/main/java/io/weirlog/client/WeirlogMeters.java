package io.weirlog.client;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToLongFunction;

/// Publishes [ClientMetrics] as the meters `weirlog.client.*`, tagged with `client.id`. Only this class needs
/// Micrometer, which the program must bring itself.
public final class WeirlogMeters implements MeterBinder {
    private static final String PREFIX = "weirlog.client.";
    private static final String TAG = "client.id";

    private final WeirlogClient client;

    public WeirlogMeters(WeirlogClient client) {
        this.client = client;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge("buffered", "Memory of unacknowledged records", ClientMetrics::bufferedBytes)
                .baseUnit("bytes")
                .register(registry);
        gauge("lag", "Offsets that consumers have yet to read", ClientMetrics::lag)
                .register(registry);
        counter(registry, "records.sent", "Acknowledged records", ClientMetrics::recordsSent);
        counter(registry, "records.received", "Records and jobs that were read", ClientMetrics::recordsReceived);
        counter(registry, "retries", "Repeated calls, batches and streams", ClientMetrics::retries);
        counter(registry, "failures", "Failed records, calls and polls", ClientMetrics::failures);
    }

    private Gauge.Builder<WeirlogClient> gauge(String name, String about, ToLongFunction<ClientMetrics> value) {
        return Gauge.builder(PREFIX + name, client, one -> (double) value.applyAsLong(one.metrics()))
                .description(about)
                .tag(TAG, client.clientId());
    }

    private void counter(MeterRegistry registry, String name, String about, ToLongFunction<ClientMetrics> value) {
        FunctionCounter.builder(PREFIX + name, client, one -> (double) value.applyAsLong(one.metrics()))
                .description(about)
                .tag(TAG, client.clientId())
                .register(registry);
    }
}
