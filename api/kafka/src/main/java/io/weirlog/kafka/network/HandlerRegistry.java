package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.kafka.auth.MissingLoginLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.security.Authorizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/// The handlers of one port by API key, and what all their requests share. It adds the handler of ApiVersions.
public final class HandlerRegistry {
    private final Map<Short, ApiHandler<?, ?>> byKey = new TreeMap<>();
    private final Authorizer authorizer;
    private final Optional<MissingLoginLog> missingLogins;
    private final FailedRequestLog failures = new FailedRequestLog();
    private final ApiVersionsHandler versions;

    /// The cluster and the node, as Kafka's clients know them.
    public record Identity(String clusterId, int nodeId) {}

    /// @param image the newest metadata, for the features of the cluster
    public HandlerRegistry(
            List<ApiHandler<?, ?>> handlers,
            Identity self,
            Supplier<MetadataImage> image,
            Authorizer authorizer,
            AuthMode mode) {
        this.authorizer = authorizer;
        this.missingLogins = mode == AuthMode.OBSERVE ? Optional.of(new MissingLoginLog()) : Optional.empty();
        this.versions = new ApiVersionsHandler(byKey.values(), self, image);
        handlers.forEach(this::add);
        add(versions);
    }

    /// Refuses a handler that declares no permissions, because it would serve every client that has logged in.
    private void add(ApiHandler<?, ?> handler) {
        var key = handler.key();
        if (!handler.declaresAccess() && !LoginSession.BEFORE_LOGIN.contains(key)) {
            throw new IllegalStateException("the handler of " + key.name + " declares no permission");
        }
        byKey.put(key.id, handler);
    }

    public Optional<ApiHandler<?, ?>> find(short key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /// Returns all handlers in the order of their keys.
    public List<ApiHandler<?, ?>> all() {
        return List.copyOf(byKey.values());
    }

    CompletableFuture<Reply> serve(ApiHandler<?, ?> handler, ApiMessage body, RequestContext context) {
        missingLogins.ifPresent(log -> log.check(handler.key(), context.client(), authorizer));
        return handler.serve(body, context);
    }

    ApiVersionsHandler versions() {
        return versions;
    }

    Authorizer authorizer() {
        return authorizer;
    }

    FailedRequestLog failures() {
        return failures;
    }
}
