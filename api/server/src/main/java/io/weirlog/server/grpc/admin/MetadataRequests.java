package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes clients' changes to the metadata and turns every outcome into a response or an error.
public final class MetadataRequests {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataRequests.class);

    private final MetadataClient metadata;
    private final Executor executor;

    /// @param executor builds the responses, which may block
    MetadataRequests(MetadataClient metadata, Executor executor) {
        this.metadata = metadata;
        this.executor = executor;
    }

    /// Fails with a [ProblemException].
    ///
    /// @param reply the reply type of an accepted command
    /// @param topic the topic that the request concerns; empty for none
    /// @param answer makes the response from the reply
    <R extends MetadataReply, T> CompletableFuture<T> propose(
            MetadataCommand command, Class<R> reply, String topic, Function<R, T> answer) {
        return metadata.propose(command)
                .handleAsync(
                        (given, failure) -> {
                            if (failure != null) {
                                throw new ProblemException(Rejections.failed(failure));
                            }
                            if (!reply.isInstance(accepted(given, topic))) {
                                // A reply that was cached at the first feature level does not name its request.
                                throw ProblemException.invalid(
                                        "another request was made under this `request_id`: use a new one for each request");
                            }
                            return answered(answer, reply.cast(given));
                        },
                        executor);
    }

    /// Proposes a command that concerns no topic and whose reply is the metadata index.
    <T> CompletableFuture<T> propose(MetadataCommand command, LongFunction<T> answer) {
        return propose(command, MetadataReply.Done.class, "", done -> answer.apply(done.index()));
    }

    /// @throws ProblemException if the reply is a rejection
    public static MetadataReply accepted(MetadataReply reply, String topic) {
        if (reply instanceof MetadataReply.Rejected rejected) {
            throw new ProblemException(Rejections.problem(rejected, topic));
        }
        return reply;
    }

    private static <R, T> T answered(Function<R, T> answer, R reply) {
        try {
            return answer.apply(reply);
        } catch (ProblemException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("a metadata request was done, but could not be answered", e);
            throw new ProblemException(
                    ServerProblems.internal("the request was done, but its answer failed: see the broker's log"));
        }
    }

    /// Returns the id that the current call's user has chosen, or a new one if the request has none. The id names that
    /// user, for whom the cached reply and a deleted topic count.
    public static RequestId id(ByteString bytes) {
        var id = (bytes.isEmpty() ? Optional.of(UUID.randomUUID()) : Uuids.uuid(bytes))
                .orElseThrow(() -> ProblemException.invalid("`request_id` must have 16 bytes, not " + bytes.size()));
        var client = RequestOrigin.current().client();
        if (client.principal() instanceof ClientIdentity.Principal.Anonymous) {
            return new RequestId(id);
        }
        // All brokers must agree on the hash, in all versions.
        var user = UUID.nameUUIDFromBytes(client.principalName().getBytes(StandardCharsets.UTF_8));
        return new RequestId(id, OptionalLong.of(user.getLeastSignificantBits()));
    }
}
