package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.collect.Sets;
import com.google.gson.Gson;
import com.google.gson.JsonParser;
import com.google.gson.reflect.TypeToken;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.transaction.TransactionProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TakeResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepeatRuleTest {
    private static final Path CONFIG = Path.of("../../proto/src/main/proto/weirlog/v1/service_config.json");
    private static final String PUT = QueueServiceGrpc.getPutMethod().getFullMethodName();
    private static final Problem SILENT = ServerProblems.opening("orders", 0);
    private static final Problem BUSY = ServerProblems.overloaded("memory");
    private static final Problem LOST_LEADERSHIP = Problems.problem(
            Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER, "", Map.of("outcome", "UNKNOWN"));

    private static final Map<Problem, String> OUTCOMES_OF_TRANSIENT = Map.of(
            SILENT,
            "UNKNOWN",
            LOST_LEADERSHIP,
            "UNKNOWN",
            Problems.problem(Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_TIMED_OUT, ""),
            "UNKNOWN",
            TransactionProblems.attemptAborted(),
            "UNKNOWN",
            TransactionProblems.ofOnlyAttempt(TransactionProblems.commitUnknown(SILENT)),
            "UNKNOWN",
            TransactionProblems.ofOnlyAttempt(SILENT),
            "NOT_APPENDED",
            BUSY,
            "NOT_APPENDED",
            ServerProblems.diskFull("orders", 0, 1),
            "NOT_APPENDED",
            QuotaProblems.storedBytes("orders", "*", 2, 1),
            "NOT_APPENDED",
            QueueProblems.pendingReceipt("mail"),
            "NOT_APPENDED");

    @Test
    void transientFailuresAreUnavailableAndKeepTheirReasonDelayAndOutcome() {
        for (var method : RepeatRule.METHODS) {
            OUTCOMES_OF_TRANSIENT.forEach((problem, outcome) -> assertEquals(
                    problem.toBuilder()
                            .setCode(Status.Code.UNAVAILABLE.value())
                            .putMetadata("outcome", outcome)
                            .build(),
                    RepeatRule.decide(method, problem, false)));
        }
    }

    @Test
    void finalFailuresAndOtherMethodsKeepTheirCodes() {
        for (var problem : List.of(
                MirrorProblems.notPrimary("this cluster is a standby"),
                Problems.problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, "no delay"),
                QueueProblems.staleReceipt("mail"),
                ServerProblems.unknownTopic("orders"),
                ServerProblems.internal("a fault"))) {
            assertEquals(problem, RepeatRule.decide(PUT, problem, false));
        }
        assertEquals(BUSY, RepeatRule.decide("weirlog.v1.ProducerService/Append", BUSY, false));
    }

    @Test
    void aPutWithoutAnIdIsRepeatedOnlyIfNothingWasStored() {
        OUTCOMES_OF_TRANSIENT.forEach((problem, outcome) -> {
            var decided = RepeatRule.decide(PUT, problem, true);
            boolean isSafe = outcome.equals("NOT_APPENDED");
            assertEquals((isSafe ? Status.Code.UNAVAILABLE : Status.Code.UNKNOWN).value(), decided.getCode());
            assertFalse(!isSafe && decided.hasRetryDelay(), decided::toString);
        });
    }

    @Test
    void thePausesOutlastAFailoverAndRespectTheRetryDelayAndTheDeadline() {
        assertEquals(
                List.of(100L, 1_000L, 4_000L, 15_000L, 15_000L),
                IntStream.range(0, 5)
                        .mapToObj(earlier -> RepeatRule.pushbackMillis(SILENT, earlier, 90_000))
                        .toList());
        assertEquals(1_500, RepeatRule.pushbackMillis(SILENT, 3, 3_000));
        var quota = ServerProblems.quotaExceeded(QuotaKey.BYTES_WRITTEN_PER_SECOND, Duration.ofSeconds(70));
        assertEquals(70_000, RepeatRule.pushbackMillis(quota, 0, 90_000));
        assertEquals(-1, RepeatRule.pushbackMillis(quota, 0, 60_000));
    }

    @Test
    void theServiceConfigRepeatsTheMethodsOfTheRuleExceptPut() throws IOException {
        var methods = JsonParser.parseString(Files.readString(CONFIG))
                .getAsJsonObject()
                .getAsJsonArray("methodConfig");
        assertEquals(
                Sets.difference(RepeatRule.METHODS, Set.of(PUT)),
                methods.get(0).getAsJsonObject().getAsJsonArray("name").asList().stream()
                        .map(name -> name.getAsJsonObject().get("service").getAsString() + "/"
                                + name.getAsJsonObject().get("method").getAsString())
                        .collect(Collectors.toSet()));
    }

    @Test
    void aTicketIsInDoubtIfAProxyOrGrpcRepeatsItsCall() throws IOException {
        var service = new ServiceBuilder(QueueServiceGrpc.getServiceDescriptor())
                .unary(
                        QueueServiceGrpc.getPutMethod(),
                        put -> PutResponse.newBuilder()
                                .setRepeated(put.getInDoubt())
                                .build())
                .build();
        var name = InProcessServerBuilder.generateName();
        var server = InProcessServerBuilder.forName(name)
                .addService(service)
                .intercept(new RepeatRule())
                .build()
                .start();
        var channel = InProcessChannelBuilder.forName(name).disableRetry().build();
        var put = PutRequest.newBuilder()
                .setTicket(ByteString.copyFromUtf8("ticket"))
                .build();
        try {
            Map.of("x-envoy-attempt-count", 1, "grpc-previous-rpc-attempts", 0).forEach((header, first) -> {
                for (int repeats = 0; repeats < 2; repeats++) {
                    var headers = new Metadata();
                    headers.put(
                            Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER),
                            Integer.toString(first + repeats));
                    var stub = QueueServiceGrpc.newBlockingStub(channel)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
                    assertEquals(repeats > 0, stub.put(put).getRepeated(), header);
                }
            });
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static <T> T failOr(ArrayDeque<Problem> failures, T response) {
        if (!failures.isEmpty()) {
            throw new ProblemException(failures.remove());
        }
        return response;
    }

    @Test
    void grpcRepeatsByTheServiceConfigWhatIsSafeToRepeat() throws IOException {
        var failures = new ArrayDeque<Problem>();
        var service = new ServiceBuilder(QueueServiceGrpc.getServiceDescriptor())
                .unary(QueueServiceGrpc.getPutMethod(), _ -> failOr(failures, PutResponse.getDefaultInstance()))
                .unary(QueueServiceGrpc.getTakeMethod(), _ -> failOr(failures, TakeResponse.getDefaultInstance()))
                .build();
        var name = InProcessServerBuilder.generateName();
        var server = InProcessServerBuilder.forName(name)
                .addService(service)
                .intercept(new RepeatRule())
                .build()
                .start();
        var config = new Gson().fromJson(Files.readString(CONFIG), new TypeToken<Map<String, Object>>() {});
        var channel = InProcessChannelBuilder.forName(name)
                .defaultServiceConfig(config)
                .enableRetry()
                .build();
        try {
            var stub = QueueServiceGrpc.newBlockingStub(channel);
            failures.add(LOST_LEADERSHIP);
            assertEquals(TakeResponse.getDefaultInstance(), stub.take(TakeRequest.getDefaultInstance()));

            // gRPC cannot tell this UNAVAILABLE from that of a connection that broke after the records were stored.
            failures.addAll(List.of(BUSY, SILENT));
            var busy = assertThrows(StatusRuntimeException.class, () -> stub.put(PutRequest.getDefaultInstance()));
            assertEquals(Status.Code.UNAVAILABLE, busy.getStatus().getCode());
            var error = assertThrows(StatusRuntimeException.class, () -> stub.put(PutRequest.getDefaultInstance()));
            assertEquals(Status.Code.UNKNOWN, error.getStatus().getCode());
            assertEquals(SILENT.getReason(), Problems.fromThrowable(error).getReason());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
