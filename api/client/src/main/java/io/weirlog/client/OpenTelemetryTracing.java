package io.weirlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.weirlog.record.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Traces records by OpenTelemetry's conventions for messaging. A span `send <topic>` travels in the headers
/// `traceparent` and `tracestate`, and becomes the parent and the link of a span `process <topic>`. Only this class
/// needs `opentelemetry-api`, which the program must bring itself.
public final class OpenTelemetryTracing extends Tracing {
    private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();
    private static final Headers HEADERS = new Headers();
    private static final String PARTITION = "messaging.destination.partition.id";
    private static final String OFFSET = "messaging.weirlog.offset";

    private final Tracer tracer;

    private OpenTelemetryTracing(OpenTelemetry telemetry) {
        this.tracer = telemetry.getTracer("io.weirlog.client");
    }

    public static Tracing of(OpenTelemetry telemetry) {
        return new OpenTelemetryTracing(telemetry);
    }

    /// Uses the global instance, which the program or an agent must have registered already.
    public static Tracing global() {
        return of(GlobalOpenTelemetry.get());
    }

    /// Returns the context in which a record was sent, for work outside the client's loops and handlers.
    public static Context context(ConsumerRecord record) {
        return W3C.extract(Context.current(), record.headers(), HEADERS);
    }

    @Override
    Operation send(String topic) {
        return new Send(span("send", topic, SpanKind.PRODUCER).startSpan());
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The scope lasts until the operation ends.
    Operation process(ConsumerRecord record, String group) {
        var span = span("process", record.topic(), SpanKind.CONSUMER)
                .setParent(context(record))
                .addLink(sender(record))
                .setAttribute(PARTITION, Integer.toString(record.partition()))
                .setAttribute(OFFSET, record.offset())
                .startSpan();
        if (!group.isEmpty()) {
            span.setAttribute("messaging.consumer.group.name", group);
        }
        var scope = span.makeCurrent();
        return failure -> {
            scope.close();
            finish(span, failure);
        };
    }

    /// Returns an invalid context if the record has no trace. OpenTelemetry ignores a link to it.
    private static SpanContext sender(ConsumerRecord record) {
        return Span.fromContext(W3C.extract(Context.root(), record.headers(), HEADERS))
                .getSpanContext();
    }

    private SpanBuilder span(String operation, String topic, SpanKind kind) {
        return tracer.spanBuilder(operation + " " + topic)
                .setSpanKind(kind)
                .setAttribute("messaging.system", "weirlog")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic);
    }

    private static void finish(Span span, @Nullable Throwable failure) {
        if (failure != null) {
            span.setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", failure.getClass().getName())
                    .recordException(failure);
        }
        span.end();
    }

    private record Send(Span span) implements Operation {
        @Override
        public void end(@Nullable Throwable failure) {
            finish(span, failure);
        }

        @Override
        public ProducerRecord inject(ProducerRecord record) {
            if (!span.getSpanContext().isValid()) {
                return record;
            }
            // A forwarded record may still carry the headers of its first send.
            var headers = new ArrayList<>(record.headers());
            headers.removeIf(header -> W3C.fields().contains(header.key()));
            W3C.inject(
                    Context.root().with(span),
                    headers,
                    (carrier, key, value) -> headers.add(new RecordHeader(key, value.getBytes(UTF_8))));
            return record.withHeaders(headers);
        }

        @Override
        public SendCallback endedBy(SendCallback callback) {
            return new SendCallback() {
                @Override
                public void onAcknowledged(Acknowledgement acknowledgement) {
                    end(null);
                    callback.onAcknowledged(acknowledgement);
                }

                @Override
                public void onFailed(WeirlogException failure) {
                    end(failure);
                    callback.onFailed(failure);
                }
            };
        }
    }

    private static final class Headers implements TextMapGetter<List<RecordHeader>> {
        @Override
        @SuppressWarnings("deprecation") // Programs may bring an older API, in which this is abstract.
        public Iterable<String> keys(List<RecordHeader> headers) {
            return headers.stream().map(RecordHeader::key).toList();
        }

        @Override
        public @Nullable String get(@Nullable List<RecordHeader> headers, String key) {
            byte[] last = null;
            for (var header : Objects.requireNonNull(headers)) {
                if (header.key().equals(key)) {
                    last = header.value();
                }
            }
            return last == null ? null : new String(last, UTF_8);
        }
    }
}
