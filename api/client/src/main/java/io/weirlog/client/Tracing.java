package io.weirlog.client;

import org.jspecify.annotations.Nullable;

/// Creates a client's spans: see [OpenTelemetryTracing]. This class names no type of OpenTelemetry, so that programs
/// without that library can load the client and reflect on it.
public sealed class Tracing permits OpenTelemetryTracing {
    static final Tracing OFF = new Tracing();

    Tracing() {}

    /// Starts the span of a write.
    Operation send(String topic) {
        return Operation.UNTRACED;
    }

    /// Starts the span of a record's handling. It is current until the same thread ends it.
    ///
    /// @param group the consumer group or queue; empty for none
    Operation process(ConsumerRecord record, String group) {
        return Operation.UNTRACED;
    }

    /// A span in progress.
    interface Operation {
        Operation UNTRACED = failure -> {};

        void end(@Nullable Throwable failure);

        /// Returns the record with the headers that name this span.
        default ProducerRecord inject(ProducerRecord record) {
            return record;
        }

        /// Returns a callback that also ends this span.
        default SendCallback endedBy(SendCallback callback) {
            return callback;
        }
    }
}
