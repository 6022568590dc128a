package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.OpenTelemetryTracing;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.junit.WeirlogExtension;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Follows one trace through the Java client with OpenTelemetry's SDK.
@Tag("slow")
@Timeout(60)
class TracingTest {
    @RegisterExtension
    static final WeirlogExtension broker = WeirlogExtension.create();

    private final List<SpanData> spans = new CopyOnWriteArrayList<>();

    @Test
    void aTraceRunsFromAProducerThroughAWorkerToAGroup() {
        var provider = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(new Exporter()))
                .build();
        try (var sdk = OpenTelemetrySdk.builder().setTracerProvider(provider).build();
                var client = WeirlogClient.builder()
                        .bootstrap(broker.address())
                        .tracing(OpenTelemetryTracing.of(sdk))
                        .build()) {
            client.queues().create("orders");
            client.admin().createTopic(NewTopic.named("parcels"));
            client.producer().send("orders", "a lamp").join();
            client.worker(
                    "orders",
                    job -> JobResult.doneWith(List.of(ProducerRecord.of("parcels", job.text())
                            .withHeaders(job.record().headers()))));
            var consumer = client.groupConsumer(
                    GroupOptions.builder("mail").topic("parcels").build());
            var records = consumer.poll(Duration.ofSeconds(30));
            assertThrows(
                    ArithmeticException.class,
                    () -> records.forEach(record -> {
                        throw new ArithmeticException();
                    }));
            assertFalse(Span.current().getSpanContext().isValid());
            var loop = consumer.poll(Duration.ofSeconds(30)).iterator();
            assertTrue(loop.hasNext());
            assertEquals(1, loop.next().headers().size(), "the forwarded header is replaced");
            assertEquals(
                    span("send orders").getTraceId(),
                    Span.current().getSpanContext().getTraceId());
        }
        assertFalse(Span.current().getSpanContext().isValid(), "close ends the span of a loop that was left");
        var chain = Stream.of("send orders", "process orders", "send parcels", "process parcels")
                .map(this::span)
                .toList();
        for (var i = 1; i < chain.size(); i++) {
            assertEquals(chain.get(i - 1).getSpanId(), chain.get(i).getParentSpanId());
            assertEquals("weirlog", chain.get(i).getAttributes().get(AttributeKey.stringKey("messaging.system")));
        }
        for (var topic : List.of("orders", "parcels")) {
            assertEquals(
                    List.of(span("send " + topic).getSpanId()),
                    span("process " + topic).getLinks().stream()
                            .map(link -> link.getSpanContext().getSpanId())
                            .toList());
        }
        assertEquals(StatusCode.ERROR, span("process parcels").getStatus().getStatusCode());
        assertEquals(5, spans.size());
    }

    private SpanData span(String name) {
        return spans.stream()
                .filter(span -> span.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private final class Exporter implements SpanExporter {
        @Override
        public CompletableResultCode export(Collection<SpanData> ended) {
            spans.addAll(ended);
            return flush();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return flush();
        }
    }
}
