package io.weirlog.client;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.weirlog.v1.RestoreOverview;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoredTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.Consumer;

/// Makes the calls of the gRPC contract that have no method in this library, with the client's retries. Every call
/// blocks, and throws a [WeirlogException] if it fails. Thread-safe.
public final class Calls {
    private final UnaryCalls calls;
    private final Duration requestTimeout;

    Calls(UnaryCalls calls) {
        this.calls = calls;
        this.requestTimeout = calls.connections().config().requestTimeout();
    }

    /// Makes a call that is safe to repeat, because it only reads or its request has a `request_id`.
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, requestTimeout);
    }

    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return calls.call(method, request, timeout);
    }

    /// Makes a slow call. One responsive broker gets the whole timeout, and a lost answer fails the call.
    public <Q, R> R callOnce(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return calls.callOnce(method, request, timeout);
    }

    /// Runs or plans a restore, and collects its responses: check [RestoreReport#problems].
    public <Q> RestoreReport restore(
            MethodDescriptor<Q, RestoreResponse> method,
            Q request,
            Duration timeout,
            Consumer<RestoreProgress> progress) {
        var overview = RestoreOverview.newBuilder();
        var topics = new ArrayList<RestoredTopic>();
        var notes = new ArrayList<String>();
        var failures = new ArrayList<String>();
        // Closing the context cancels the restore if the progress listener throws.
        try (var context = Context.current().withCancellation()) {
            context.run(() -> calls.stream(method, request, timeout, response -> {
                switch (response.getResponseCase()) {
                    case OVERVIEW -> overview.mergeFrom(response.getOverview());
                    case PROGRESS -> progress.accept(response.getProgress());
                    case TOPIC -> topics.add(response.getTopic());
                    case NOTE -> notes.add(response.getNote());
                    case FAILURE -> failures.add(response.getFailure());
                    case RESPONSE_NOT_SET -> {}
                }
            }));
        }
        return new RestoreReport(overview.build(), topics, notes, failures);
    }
}
