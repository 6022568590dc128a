package io.weirlog.server.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A method that clients may call: its rights, whether HTTP offers it, and its quotas.
///
/// @param words the rights as readable text, as in `docs/reference/rights.md`
/// @param needs returns all permissions that a request requires; topic ids are resolved in the image
/// @param quotas the quotas that a call is charged to
public record Rpc(
        MethodDescriptor<?, ?> descriptor,
        Kind kind,
        String words,
        BiFunction<Message, MetadataImage, List<RequiredPermission>> needs,
        Http http,
        List<QuotaKey> quotas) {
    public enum Kind {
        /// Served without authentication or quota.
        OPEN,
        /// The method changes nothing, and shows no records, other users or rules. The proto files cannot mark this:
        /// a new `idempotency_level` of a released method counts as a breaking change.
        MONITORING,
        READING,
        /// Writes records or offsets, or changes the state of a producer or a member.
        WRITING,
        /// Calls are recorded as changes of the cluster.
        CHANGING
    }

    /// When the HTTP port offers a method under its name.
    public enum Http {
        ALWAYS,
        /// The method is offered only if `http.records.enable` is set.
        WHEN_ENABLED,
        NEVER
    }

    /// Returns a row with the defaults: HTTP offers a unary method, and a call counts as one request.
    @SuppressWarnings("unchecked")
    static <Q extends Message> Rpc of(
            MethodDescriptor<Q, ?> method,
            Kind kind,
            String words,
            BiFunction<Q, MetadataImage, List<RequiredPermission>> needs) {
        var offered = kind == Kind.MONITORING ? Http.ALWAYS : Http.WHEN_ENABLED;
        return new Rpc(
                method,
                kind,
                words,
                (request, image) -> needs.apply((Q) request, image),
                method.getType() == MethodDescriptor.MethodType.UNARY ? offered : Http.NEVER,
                kind == Kind.OPEN ? List.of() : List.of(QuotaKey.REQUESTS_PER_SECOND));
    }

    static <Q extends Message> Rpc monitoring(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.MONITORING, words, (request, _) -> needs.apply(request));
    }

    static <Q extends Message> Rpc reading(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.READING, words, (request, _) -> needs.apply(request));
    }

    static <Q extends Message> Rpc writing(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.WRITING, words, (request, _) -> needs.apply(request));
    }

    static <Q extends Message> Rpc changing(
            MethodDescriptor<Q, ?> method, String words, Function<Q, List<RequiredPermission>> needs) {
        return of(method, Kind.CHANGING, words, (request, _) -> needs.apply(request));
    }

    /// Returns a copy for a method that HTTP serves by a route of its own, or not at all.
    Rpc withoutHttp() {
        return new Rpc(descriptor, kind, words, needs, Http.NEVER, quotas);
    }

    /// Returns a copy that also charges record bytes to a quota, for a unary method that carries or returns records.
    Rpc counting(QuotaKey bytes) {
        return new Rpc(descriptor, kind, words, needs, http, List.of(QuotaKey.REQUESTS_PER_SECOND, bytes));
    }

    Rpc withoutQuota() {
        return new Rpc(descriptor, kind, words, needs, http, List.of());
    }

    /// Returns the full name, such as `weirlog.v1.ProducerService/Append`.
    public String method() {
        return descriptor.getFullMethodName();
    }

    /// @param request the request as its service receives it, possibly framed with batches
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

    /// Returns a name such as `ProducerService.Append`.
    public String shortName() {
        return shortName(method());
    }

    public static String shortName(String method) {
        return method.substring(method.lastIndexOf('.', method.indexOf('/')) + 1)
                .replace('/', '.');
    }
}
