package io.weirlog.server.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import io.weirlog.fixture.Callbacks;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ServiceBuilderTest {
    private final List<Object> said = new ArrayList<>();
    private final StreamObserver<String> response = new Callbacks<>(
            said::add, failure -> said.add(Problems.fromThrowable(failure).getReason()), () -> said.add("end"));

    @Test
    void aResponseEndsTheCall() {
        ServiceBuilder.respond(() -> CompletableFuture.completedFuture("7"), response);
        assertEquals(List.of("7", "end"), said);
    }

    @Test
    void aRefusalReachesTheClientWhetherThrownOrLate() {
        var problem = ServerProblems.unknownTopic("t");
        ServiceBuilder.respond(
                () -> {
                    throw new ProblemException(problem);
                },
                response);
        ServiceBuilder.respond(() -> ProblemException.<String>failed(problem).thenApply(String::strip), response);
        ServiceBuilder.respond(() -> CompletableFuture.failedFuture(Problems.toStatus(problem)), response);
        assertEquals(Collections.nCopies(3, ErrorReason.ERROR_REASON_UNKNOWN_TOPIC), said);
    }

    @Test
    void aFaultIsAnsweredAsInternal() {
        ServiceBuilder.respond(
                () -> CompletableFuture.completedFuture(7).thenApply(_ -> {
                    throw new IllegalStateException("an answer that cannot be made");
                }),
                response);
        ServiceBuilder.respond(
                () -> CompletableFuture.failedFuture(new IllegalStateException("nobody could be asked")), response);
        assertEquals(Collections.nCopies(2, ErrorReason.ERROR_REASON_INTERNAL), said);
    }
}
