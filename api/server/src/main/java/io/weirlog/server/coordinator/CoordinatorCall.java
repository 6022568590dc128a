package io.weirlog.server.coordinator;

import io.grpc.MethodDescriptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Routing;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// One RPC that a coordinator answers, as its messages and as the machine knows it.
///
/// @param <M> the message that asks
/// @param <A> the message that answers
/// @param <Q> what the machine is asked
/// @param <R> what it answers
/// @param rpc how another broker is asked
/// @param id of what the message asks for: it lies in the partition of that
/// @param removal empty: what the first request did, the next one finds done
/// @param again what to ask of the next coordinator when one has not answered
public record CoordinatorCall<M, A, Q, R>(
        MethodDescriptor<M, A> rpc,
        Function<M, String> id,
        Function<M, Routing> routing,
        Reader<M, Q> reader,
        Writer<M, A, R> writer,
        Optional<Removal<A>> removal,
        UnaryOperator<M> again) {
    public CoordinatorCall(
            MethodDescriptor<M, A> rpc,
            Function<M, String> id,
            Function<M, Routing> routing,
            Reader<M, Q> reader,
            Writer<M, A, R> writer) {
        this(rpc, id, routing, reader, writer, Optional.empty(), UnaryOperator.identity());
    }

    public CoordinatorCall<M, A, Q, R> removing(ErrorReason absent, A answer) {
        return new CoordinatorCall<>(
                rpc, id, routing, reader, writer, Optional.of(new Removal<>(absent, answer)), again);
    }

    public CoordinatorCall<M, A, Q, R> again(UnaryOperator<M> next) {
        return new CoordinatorCall<>(rpc, id, routing, reader, writer, removal, next);
    }

    /// Of a call that removes something.
    ///
    /// @param absent what it is refused with once that is gone
    /// @param answer to one that comes again because the answer to the first was lost
    public record Removal<A>(ErrorReason absent, A answer) {}

    /// What a message asks of the machine, or what is wrong with it.
    public sealed interface Read<Q> {
        record Request<Q>(Q request) implements Read<Q> {}

        record Wrong<Q>(Problem problem) implements Read<Q> {}
    }

    @FunctionalInterface
    public interface Reader<M, Q> {
        Read<Q> read(M message, MetadataImage image);
    }

    @FunctionalInterface
    public interface Writer<M, A, R> {
        /// @param reply one that is no refusal
        A write(M message, R reply, Leader coordinator, MetadataImage image);
    }
}
