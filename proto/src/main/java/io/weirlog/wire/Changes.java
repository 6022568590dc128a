package io.weirlog.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.weirlog.v1.Change;
import java.util.Objects;
import java.util.Optional;

/// Puts a request into the [Change] of a plan, and takes it out again.
public final class Changes {
    private Changes() {}

    /// @throws IllegalArgumentException if a [Change] has no field for the request
    public static Change of(Message request) {
        return Change.getDescriptor().getFields().stream()
                .filter(field -> field.getMessageType().equals(request.getDescriptorForType()))
                .map(field -> Change.newBuilder().setField(field, request).build())
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("no change: " + request.getClass()));
    }

    public static Optional<Message> request(Change change) {
        return Optional.ofNullable(Change.getDescriptor()
                        .findFieldByNumber(change.getCallCase().getNumber()))
                .map(field -> (Message) change.getField(field));
    }

    /// Returns the method's empty request.
    public static <Q> Q prototype(MethodDescriptor<Q, ?> method) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        return Objects.requireNonNull(marshaller.getMessagePrototype());
    }
}
