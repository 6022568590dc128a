package io.weirlog.server.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A method that clients may call, and what it takes.
///
/// @param words the same for people, as in `docs/security.md`
/// @param needs of one request, all of them; topics that it names by their ids alone are looked up in the image
public record Rpc(
        String method, Kind kind, String words, BiFunction<Message, MetadataImage, List<RequiredPermission>> needs) {
    public enum Kind {
        /// Served without asking who calls.
        OPEN,
        READING,
        /// Calls are recorded as changes of the cluster.
        CHANGING
    }

    /// @param method whose requests are of type `Q`
    @SuppressWarnings("unchecked")
    static <Q extends Message> Rpc of(
            MethodDescriptor<Q, ?> method,
            Kind kind,
            String words,
            BiFunction<Q, MetadataImage, List<RequiredPermission>> needs) {
        return new Rpc(method.getFullMethodName(), kind, words, (request, image) -> needs.apply((Q) request, image));
    }

    static <Q extends Message> Rpc reading(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.READING, words, (request, _) -> needs.apply(request));
    }

    static <Q extends Message> Rpc changing(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.CHANGING, words, (request, _) -> needs.apply(request));
    }

    /// @param request as its service gets it: batches come beside the message
    public List<RequiredPermission> needs(Object request, MetadataImage image) {
        return needs.apply(message(request), image);
    }

    public static Message message(Object request) {
        return switch (request) {
            case Framed<?> framed -> (Message) framed.message();
            case Message message -> message;
            default -> throw new IllegalArgumentException("no request: " + request.getClass());
        };
    }

    /// "ProducerService.Append"
    public String shortName() {
        return shortName(method);
    }

    public static String shortName(String method) {
        return method.substring(method.lastIndexOf('.', method.indexOf('/')) + 1)
                .replace('/', '.');
    }
}
