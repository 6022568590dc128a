package io.weirlog.server.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The calls and streams in flight that a change of the metadata can make pointless. Such a call ends with
/// `UNAVAILABLE`, as if its connection had broken, so its caller needs no rule for a silent node. Thread-safe.
final class PendingCalls {
    /// Guarded by `this`.
    private final Set<Pending> inFlight = new LinkedHashSet<>();

    /// A call ends through its context, because `ClientCall.cancel` belongs to the caller's thread and makes the
    /// caller's next message throw.
    private record Pending(Context.CancellableContext context, Supplier<Optional<String>> pointless) {
        void check() {
            pointless
                    .get()
                    .ifPresent(why -> context.cancel(
                            Status.UNAVAILABLE.withDescription(why).asRuntimeException()));
        }
    }

    /// @param pointless returns why the calls must end now, if they must. It must not block
    ClientInterceptor until(Supplier<Optional<String>> pointless) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                var caller = Context.current();
                var own = caller.withCancellation();
                var previous = own.attach();
                try {
                    return new Call<>(next.newCall(method, options), caller, new Pending(own, pointless));
                } finally {
                    own.detach(previous);
                }
            }
        };
    }

    /// Ends the calls that have become pointless.
    void check() {
        List<Pending> all;
        synchronized (this) {
            all = List.copyOf(inFlight);
        }
        all.forEach(Pending::check);
    }

    private synchronized void add(Pending call) {
        inFlight.add(call);
    }

    private synchronized void remove(Pending call) {
        inFlight.remove(call);
    }

    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final Context caller;
        private final Pending pending;

        Call(ClientCall<Q, R> call, Context caller, Pending pending) {
            super(call);
            this.caller = caller;
            this.pending = pending;
        }

        @Override
        public void start(Listener<R> answers, Metadata headers) {
            add(pending);
            try {
                super.start(new Answers(answers), headers);
            } catch (RuntimeException e) {
                release();
                throw e;
            }
            // The metadata may have changed since the caller chose this broker.
            pending.check();
        }

        private void release() {
            remove(pending);
            pending.context().close();
        }

        /// Runs the callbacks in the caller's context. Otherwise a call that they start would end with this one.
        private final class Answers extends Listener<R> {
            private final Listener<R> answers;

            Answers(Listener<R> answers) {
                this.answers = answers;
            }

            @Override
            public void onHeaders(Metadata headers) {
                caller.run(() -> answers.onHeaders(headers));
            }

            @Override
            public void onMessage(R message) {
                caller.run(() -> answers.onMessage(message));
            }

            @Override
            public void onReady() {
                caller.run(answers::onReady);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                release();
                caller.run(() -> answers.onClose(status, trailers));
            }
        }
    }
}
