package io.weirlog.server.coordinator;

import io.grpc.MethodDescriptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Routing;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Maps an RPC that a coordinator answers to the requests and replies of its machine.
///
/// @param <M> the request message
/// @param <A> the response message
/// @param <Q> the machine's request
/// @param <R> the machine's reply
/// @param rpc the method for forwarding to another broker
/// @param id extracts the id that determines the coordinator's partition
/// @param removal present if a retry would fail because the first attempt removed its subject
/// @param again builds the request for the next coordinator after one has not answered
/// @param doubtful selects the errors that get the outcome `UNKNOWN` if an earlier attempt may have been applied
public record CoordinatorCall<M, A, Q, R>(
        MethodDescriptor<M, A> rpc,
        Function<M, String> id,
        Function<M, Routing> routing,
        Reader<M, Q> reader,
        Writer<M, A, R> writer,
        Optional<Removal<A>> removal,
        UnaryOperator<M> again,
        Predicate<ErrorReason> doubtful) {
    public CoordinatorCall(
            MethodDescriptor<M, A> rpc,
            Function<M, String> id,
            Function<M, Routing> routing,
            Reader<M, Q> reader,
            Writer<M, A, R> writer) {
        this(rpc, id, routing, reader, writer, Optional.empty(), UnaryOperator.identity(), _ -> false);
    }

    public CoordinatorCall<M, A, Q, R> removing(ErrorReason absent, A answer) {
        return new CoordinatorCall<>(
                rpc, id, routing, reader, writer, Optional.of(new Removal<>(absent, answer)), again, doubtful);
    }

    public CoordinatorCall<M, A, Q, R> again(UnaryOperator<M> next) {
        return new CoordinatorCall<>(rpc, id, routing, reader, writer, removal, next, doubtful);
    }

    public CoordinatorCall<M, A, Q, R> doubting(Predicate<ErrorReason> reasons) {
        return new CoordinatorCall<>(rpc, id, routing, reader, writer, removal, again, reasons);
    }

    /// Makes a deletion safe to retry.
    ///
    /// @param absent the error reason once the subject is deleted
    /// @param answer the response to a retry whose first response was lost
    public record Removal<A>(ErrorReason absent, A answer) {}

    /// The result of parsing a message: a request for the machine, or a validation error.
    public sealed interface Read<Q> {
        record Request<Q>(Q request) implements Read<Q> {}

        record Wrong<Q>(Problem problem) implements Read<Q> {}

        /// The message is wrong, unless this broker's metadata are older than the caller's.
        record Mismatched<Q>(Problem problem) implements Read<Q> {}
    }

    @FunctionalInterface
    public interface Reader<M, Q> {
        Read<Q> read(M message, MetadataImage image);
    }

    @FunctionalInterface
    public interface Writer<M, A, R> {
        /// @param reply a reply other than a refusal
        A write(M message, R reply, Leader coordinator, MetadataImage image);
    }
}
