package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.security.RequiredPermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// Serves one Kafka API. A subclass names the versions and the permissions in its constructor, and implements
/// [#handle]. With access control a request passes these steps:
///
/// 1. `requires`: a missing permission fails the whole request.
/// 2. `requiresForEach`: items without the permission leave the request, and get an error in the response.
/// 3. [#authorize] makes the checks that these two cannot express, and calls [#handle].
/// 4. [#filterResponse] removes what the client may not see.
///
/// @param <Q> the body of the request
/// @param <R> the body of the response
public abstract class ApiHandler<Q extends ApiMessage, R extends ApiMessage> {
    private final ApiKeys key;
    private final int minVersion;
    private final int maxVersion;
    private final BiFunction<R, Short, AbstractResponse> wrapper;
    private final List<RequiredPermission.Some> permissions = new ArrayList<>();
    private final List<BiConsumer<Q, RequestAuthorizer>> requestChecks = new ArrayList<>();
    private BiFunction<Q, RequestContext, CompletableFuture<Reply>> itemCheck = this::authorize;
    private boolean hasItemCheck;
    private boolean requiresOnlyLogin;
    private boolean reportsOperations;

    /// How the requests of one connection follow each other.
    public enum Pipelining {
        /// A request starts on its own thread once all earlier ones are answered. The handler may block.
        SERIAL,
        /// As `SERIAL`, but a short request starts on the network thread, which saves two thread switches. The handler
        /// passes slow work to another thread.
        SERIAL_INLINE,
        /// Several requests are in flight. They start in order on the network thread, so the handler must not block.
        PIPELINED
    }

    /// @param wrapper makes Kafka's response object of a body and a version; it finds errors and sets the throttle time
    protected ApiHandler(ApiKeys key, int minVersion, int maxVersion, BiFunction<R, Short, AbstractResponse> wrapper) {
        this.key = key;
        this.minVersion = minVersion;
        this.maxVersion = maxVersion;
        this.wrapper = wrapper;
    }

    /// Answers an authorized request. The future may complete on any thread.
    ///
    /// An exception, thrown or in the future, becomes the API's error response for the whole request. Kafka's
    /// `ApiException` names the error; any other exception is a fault of the broker, and is logged.
    protected abstract CompletableFuture<Reply> handle(Q request, RequestContext context);

    /// Checks the permissions listed with [#declares], and calls [#handle] with the allowed part of the request.
    protected CompletableFuture<Reply> authorize(Q request, RequestContext context) {
        return handle(request, context);
    }

    /// Throws if the cluster's role does not allow this API.
    protected void checkSite(RequestContext context) {}

    /// Reserves the heap for a large answer until it is encoded. Only a `SERIAL` handler may wait here.
    ///
    /// @return empty if there was no room in time
    protected Optional<WorkMemory.Lease> reserveFor(Q request, RequestContext context) {
        return Optional.of(WorkMemory.Lease.UNCOUNTED);
    }

    /// Calls [#reserveFor] with a request that was parsed for this API.
    public final Optional<WorkMemory.Lease> reserve(ApiMessage body, RequestContext context) {
        return reserveFor(asRequest(body), context);
    }

    /// Removes what the client may not see from a response, and adds its authorized operations.
    public void filterResponse(R response, Q request, RequestAuthorizer authorizer) {}

    /// Lists a permission that [#authorize] or [#filterResponse] checks.
    protected final void declares(Operation operation, ResourceType type) {
        permissions.add(new RequiredPermission.Some(operation, type));
    }

    /// States that the API needs no permission. The port does not open with a handler that states nothing.
    protected final void requiresOnlyLogin() {
        requiresOnlyLogin = true;
    }

    /// Requires a permission on the cluster.
    protected final void requires(Operation operation) {
        requires(operation, ResourceType.CLUSTER, _ -> ResourcePattern.CLUSTER_NAME);
    }

    /// Requires a permission on the resource that a request names.
    protected final void requires(Operation operation, ResourceType type, Function<Q, String> name) {
        declares(operation, type);
        requestChecks.add((request, authorizer) -> authorizer.require(operation, type, name.apply(request)));
    }

    /// Requires a permission on each item of a request, as [#filterItems] does. A handler has one such list at most.
    protected final <T, E> void requiresForEach(
            Operation operation,
            ResourceType type,
            Function<Q, Collection<T>> items,
            Function<T, String> name,
            Function<R, Collection<E>> entries,
            BiFunction<T, Short, E> denied) {
        if (hasItemCheck) {
            throw new IllegalStateException(
                    "a second list of items would replace the check of the first in " + key.name);
        }
        hasItemCheck = true;
        declares(operation, type);
        itemCheck = (request, context) -> filterItems(
                request,
                context,
                items,
                item -> context.authorizer().errorFor(operation, type, name.apply(item)),
                entries,
                denied,
                allowed -> authorize(allowed, context));
    }

    /// Runs the authorization steps even without access control, so that responses list the operations (KIP-430).
    protected final void reportsOperations() {
        reportsOperations = true;
    }

    /// Passes a request on without its denied items, such as topics, and adds an entry for each to the response.
    ///
    /// @param check returns the error for an item; `NONE` if it is allowed
    /// @param entries returns the entries of a response; the handler must leave this collection modifiable
    /// @param denied makes the entry for an item and its error code
    protected final <T, E> CompletableFuture<Reply> filterItems(
            Q request,
            RequestContext context,
            Function<Q, Collection<T>> items,
            Function<T, Errors> check,
            Function<R, Collection<E>> entries,
            BiFunction<T, Short, E> denied,
            Function<Q, CompletableFuture<Reply>> next) {
        var errors = new ArrayList<Errors>();
        var deniedEntries = new ArrayList<E>();
        for (var item : items.apply(request)) {
            var error = check.apply(item);
            errors.add(error);
            if (error != Errors.NONE) {
                deniedEntries.add(denied.apply(item, error.code()));
            }
        }
        if (deniedEntries.isEmpty()) {
            return next.apply(request);
        }
        // The original stays whole: an error response for the request has to cover all its items.
        var allowed = asRequest(RequestParser.copy(request, context.version()));
        var remaining = items.apply(allowed).iterator();
        for (var error : errors) {
            remaining.next();
            if (error != Errors.NONE) {
                remaining.remove();
            }
        }
        errors.removeIf(error -> error == Errors.NONE);
        return next.apply(allowed)
                .thenApply(reply -> reply instanceof Reply.None
                        ? new Reply.Disconnect(
                                "it expects no response, and a part of its request was denied: " + errors.getFirst())
                        : amend(reply, response -> entries.apply(response).addAll(deniedEntries)));
    }

    /// Authorizes and answers a request that was parsed for this API.
    public final CompletableFuture<Reply> serve(ApiMessage body, RequestContext context) {
        var request = asRequest(body);
        checkSite(context);
        if (!context.connection().authorizer().isOn() && !reportsOperations) {
            return handle(request, context);
        }
        var authorizer = context.authorizer();
        requestChecks.forEach(check -> check.accept(request, authorizer));
        return itemCheck
                .apply(request, context)
                .thenApply(reply -> amend(reply, response -> filterResponse(response, request, authorizer)));
    }

    private Reply amend(Reply reply, Consumer<R> change) {
        if (reply instanceof Reply.Body body) {
            change.accept(asResponse(body.message()));
        }
        return reply;
    }

    /// Returns the error that the metrics count for a response. Of the errors of topics or partitions, one counts.
    public Errors firstError(ApiMessage response, short version) {
        return wrapper.apply(asResponse(response), version).errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }

    /// Sets the throttle time. Response versions without that field omit it.
    public final void setThrottleTime(ApiMessage response, short version, Duration delay) {
        wrapper.apply(asResponse(response), version).maybeSetThrottleTimeMs((int) Math.max(1, delay.toMillis()));
    }

    @SuppressWarnings("unchecked") // The key determines the types of both messages.
    private Q asRequest(Object body) {
        return (Q) body;
    }

    @SuppressWarnings("unchecked")
    protected final R asResponse(ApiMessage body) {
        return (R) body;
    }

    public final ApiKeys key() {
        return key;
    }

    public final int minVersion() {
        return minVersion;
    }

    public final int maxVersion() {
        return maxVersion;
    }

    /// The oldest version in the ApiVersions response.
    public int announcedMinVersion() {
        return minVersion;
    }

    public final boolean serves(short version) {
        return version >= minVersion && version <= maxVersion;
    }

    public Pipelining pipelining() {
        return Pipelining.SERIAL;
    }

    /// Returns whether the handler has listed a permission, or stated that it needs none.
    public final boolean declaresAccess() {
        return requiresOnlyLogin || !permissions.isEmpty();
    }

    /// The permissions that are checked. A request that names no resource of a type needs none for that type.
    public final List<RequiredPermission.Some> permissions() {
        return List.copyOf(permissions);
    }
}
