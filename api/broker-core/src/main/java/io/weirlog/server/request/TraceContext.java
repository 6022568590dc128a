package io.weirlog.server.request;

import io.grpc.Metadata;
import java.util.Optional;
import java.util.regex.Pattern;

/// A request's two W3C Trace Context headers. Brokers create no spans; they forward the context and log it.
///
/// @param state `tracestate`; empty if there is none
public record TraceContext(String parent, String state) {
    private static final Metadata.Key<String> PARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> STATE = Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER);
    /// Matches version 0, and the additional fields that later versions may append.
    private static final Pattern PARENT_FORM =
            Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{1,64})?");

    private static final int STATE_LENGTH_MAX = 512;

    /// Returns empty if the trace header is missing or malformed.
    static Optional<TraceContext> of(Metadata headers) {
        var parent = headers.get(PARENT);
        if (parent == null || !PARENT_FORM.matcher(parent).matches()) {
            return Optional.empty();
        }
        var state = headers.get(STATE);
        return Optional.of(new TraceContext(parent, state == null || state.length() > STATE_LENGTH_MAX ? "" : state));
    }

    void writeTo(Metadata headers) {
        headers.put(PARENT, parent);
        if (!state.isEmpty()) {
            headers.put(STATE, state);
        }
    }
}
