package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands what clients want changed to the metadata, and sees to it that each of them is answered.
final class MetadataRequests {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataRequests.class);
    private static final int ID_BYTES = 16;

    private final MetadataClient metadata;
    private final Executor executor;

    /// @param executor runs what makes the answers, and may be blocked by it
    MetadataRequests(MetadataClient metadata, Executor executor) {
        this.metadata = metadata;
        this.executor = executor;
    }

    /// @param reply that the machine gives if it accepts the command
    /// @param topic that the request concerns; empty text: it concerns none
    /// @param accepted answers the request
    <R extends MetadataReply> void propose(
            MetadataCommand command, Class<R> reply, String topic, StreamObserver<?> response, Consumer<R> accepted) {
        var _ = metadata.propose(command)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure != null) {
                                fail(response, Rejections.failed(failure));
                            } else if (answer instanceof MetadataReply.Rejected rejected) {
                                fail(response, Rejections.problem(rejected, topic));
                            } else if (reply.isInstance(answer)) {
                                run(response, () -> accepted.accept(reply.cast(answer)));
                            } else {
                                // At the first feature level the machine does not tell requests apart.
                                fail(
                                        response,
                                        ServerProblems.invalidRequest(
                                                "another request was made under this `request_id`: draw a new one for"
                                                        + " each request"));
                            }
                        },
                        executor);
    }

    private static void run(StreamObserver<?> response, Runnable answer) {
        try {
            answer.run();
        } catch (RuntimeException e) {
            LOG.error("a metadata request was done, but could not be answered", e);
            fail(
                    response,
                    ServerProblems.internal("the request was done, but its answer failed: see the broker's log"));
        }
    }

    /// Answers a request once others have been asked. Whatever fails, there is an answer.
    static <T> void answerWhen(CompletableFuture<T> asked, StreamObserver<?> response, Consumer<T> answer) {
        var _ = asked.thenAccept(answer).exceptionally(failure -> {
            LOG.error("a request could not be answered", failure);
            try {
                fail(response, ServerProblems.internal("the request failed: see the broker's log"));
            } catch (RuntimeException e) {
                LOG.debug("it had been answered, or its client has gone", e);
            }
            return null;
        });
    }

    /// The request's own id, or a new one; empty if the request has been refused for it.
    static Optional<RequestId> id(ByteString bytes, StreamObserver<?> response) {
        if (bytes.isEmpty()) {
            return Optional.of(new RequestId(UUID.randomUUID()));
        }
        if (bytes.size() != ID_BYTES) {
            fail(response, ServerProblems.invalidRequest("`request_id` must have 16 bytes"));
            return Optional.empty();
        }
        return Optional.of(new RequestId(TopicId.fromBytes(bytes.toByteArray()).value()));
    }

    static <T> void answer(StreamObserver<T> response, T message) {
        response.onNext(message);
        response.onCompleted();
    }

    static void fail(StreamObserver<?> response, Problem problem) {
        response.onError(Problems.toStatus(problem));
    }
}
