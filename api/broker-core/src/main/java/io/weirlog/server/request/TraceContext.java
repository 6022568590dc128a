package io.weirlog.server.request;

import io.grpc.Metadata;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The two W3C Trace Context headers of a request or a record. Brokers create no spans; they only forward and log them.
///
/// @param state `tracestate`; empty if there is none
public record TraceContext(String parent, String state) {
    private static final Metadata.Key<String> PARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> STATE = Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER);
    /// Matches version 0, and the additional fields that later versions may append.
    private static final Pattern PARENT_FORM =
            Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{1,64})?");

    private static final Pattern STATE_FORM = Pattern.compile("[\\t -~]{0,512}");

    static Optional<TraceContext> of(Metadata headers) {
        return of(headers.get(PARENT), headers.get(STATE));
    }

    /// Returns empty if the parent is missing or malformed, and leaves a malformed state out.
    public static Optional<TraceContext> of(@Nullable String parent, @Nullable String state) {
        if (parent == null || !PARENT_FORM.matcher(parent).matches()) {
            return Optional.empty();
        }
        return Optional.of(new TraceContext(
                parent, state != null && STATE_FORM.matcher(state).matches() ? state : ""));
    }

    void writeTo(Metadata headers) {
        headers.put(PARENT, parent);
        if (!state.isEmpty()) {
            headers.put(STATE, state);
        }
    }
}
