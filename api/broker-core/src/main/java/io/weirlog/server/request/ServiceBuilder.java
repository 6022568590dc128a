package io.weirlog.server.request;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.Futures;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Binds the methods of a gRPC service to the functions that answer them. A function refuses a request with a
/// [ProblemException]. gRPC answers `UNIMPLEMENTED` for the methods that are left out.
public final class ServiceBuilder {
    private final ServiceDescriptor service;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    public ServiceBuilder(ServiceDescriptor service) {
        this.service = service;
    }

    /// Adds a unary method that has its response at once.
    public <Q, R> ServiceBuilder unary(MethodDescriptor<Q, R> method, Function<Q, R> answer) {
        return async(method, request -> CompletableFuture.completedFuture(answer.apply(request)));
    }

    /// Adds a unary method whose response comes later. The call ends however the future completes.
    public <Q, R> ServiceBuilder async(MethodDescriptor<Q, R> method, Function<Q, CompletableFuture<R>> answer) {
        return add(
                method,
                ServerCalls.asyncUnaryCall((request, response) -> respond(() -> answer.apply(request), response)));
    }

    /// Adds a method that uses its call directly, such as a stream.
    public <Q, R> ServiceBuilder add(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        return add(ServerMethodDefinition.create(method, handler));
    }

    public ServiceBuilder add(ServerMethodDefinition<?, ?> method) {
        methods.add(method);
        return this;
    }

    public ServerServiceDefinition build() {
        var descriptor =
                ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(service.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }

    static <R> void respond(Supplier<CompletableFuture<R>> answer, StreamObserver<R> response) {
        try {
            var _ = answer.get().whenComplete((message, failure) -> {
                if (failure == null) {
                    response.onNext(message);
                    response.onCompleted();
                } else {
                    response.onError(status(failure));
                }
            });
        } catch (ProblemException e) {
            response.onError(status(e));
        }
    }

    private static Throwable status(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ProblemException refused) {
            return Problems.toStatus(refused.problem());
        }
        if (cause instanceof StatusRuntimeException) {
            return cause; // This status comes from another node, or from a service within the process.
        }
        return Problems.toStatus(ServerProblems.unexpected("a request", cause));
    }

    /// Ends a call with a problem, from the call's own thread. Returns a listener that ignores the rest.
    public static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Problem problem) {
        var reason = Problems.toStatus(problem);
        call.close(reason.getStatus(), Objects.requireNonNullElseGet(reason.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    /// Makes a unary call that answers to an observer, and returns its response.
    public static <R> CompletableFuture<R> responseOf(Consumer<StreamObserver<R>> call) {
        var response = new CompletableFuture<R>();
        call.accept(new StreamObserver<>() {
            @Override
            public void onNext(R message) {
                response.complete(message);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!response.isDone()) {
                    response.completeExceptionally(new IllegalStateException("it ended without an answer"));
                }
            }
        });
        return response;
    }

    /// Returns how long the client of the current call waits, or `otherwise` if it has set no deadline.
    public static long waitMillis(long otherwise) {
        var deadline = Context.current().getDeadline();
        return deadline == null ? otherwise : Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    }
}
