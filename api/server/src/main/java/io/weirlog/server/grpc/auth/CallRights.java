package io.weirlog.server.grpc.auth;

import io.grpc.Context;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.Problem;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// What the client may do whose call is being served, for services that judge by themselves: lists leave out what it
/// may not know of, and a stream of appends answers each. Thread-safe.
public final class CallRights {
    static final Context.Key<CallRights> KEY = Context.key("weirlog-call-rights");

    /// Of calls that were judged elsewhere, and of all with `auth.mode=off`.
    private static final CallRights ALL = new CallRights();

    /// Rights that a stream uses at the same time; beyond, they are looked up each time.
    private static final int REMEMBERED_MAX = 1_000;
    /// Longer than all names that there are.
    private static final int NAME_CHARS_MAX = 1_000;

    private final Optional<Caller> caller;
    /// With the rules that allowed it: these are another object after any change.
    private final Map<RequiredPermission, Object> allowed = new ConcurrentHashMap<>();

    private record Caller(
            AclAuthorizer authorizer, RequestOrigin origin, Function<RequiredPermission, Optional<Problem>> lasting) {}

    private CallRights() {
        this.caller = Optional.empty();
    }

    /// @param lasting judges a need that a stream keeps until it ends
    CallRights(
            AclAuthorizer authorizer, RequestOrigin origin, Function<RequiredPermission, Optional<Problem>> lasting) {
        this.caller = Optional.of(new Caller(authorizer, origin, lasting));
    }

    /// Of the call that this thread is serving.
    public static CallRights current() {
        var rights = KEY.get();
        return rights == null ? ALL : rights;
    }

    /// Whether the client may know that there is such a thing.
    public boolean sees(ResourceType type, String name) {
        return caller.map(by -> by.authorizer().sees(by.origin().client(), type, name))
                .orElse(true);
    }

    /// Whether a topic's description, which the call is allowed to return, includes the configs.
    public boolean seesTopicConfigs(String topic) {
        return caller.map(by -> by.authorizer().showsTopicConfigs(by.origin().client(), topic))
                .orElse(true);
    }

    /// Whether the client may see the cluster's settings.
    public boolean seesSettings() {
        return caller.map(by -> by.authorizer()
                        .permits(
                                by.origin().client(),
                                Operation.DESCRIBE_CONFIGS,
                                ResourceType.CLUSTER,
                                ResourcePattern.CLUSTER_NAME))
                .orElse(true);
    }

    /// Whether there is nothing to leave out, as with `auth.mode=off`.
    public boolean seeAll() {
        return caller.isEmpty();
    }

    /// Returns whether the client has logged in as this user.
    public boolean isUser(String name) {
        return caller.filter(by -> by.origin().client().principalName().equals(name))
                .isPresent();
    }

    public boolean seesTopic(String name) {
        return sees(ResourceType.TOPIC, name);
    }

    /// What to tell the client if its stream may not read a topic that a group assigns. If it may, the stream ends
    /// when that right is withdrawn.
    public Optional<Problem> readRefusal(String topic) {
        return caller.flatMap(by -> by.lasting().apply(RequiredPermission.topic(Operation.READ, topic)));
    }

    /// What to tell the client if it may not write there. Costs some ten nanoseconds after the first time.
    ///
    /// @param transactionalId empty if the records are in no transaction
    public Optional<Problem> writeRefusal(String topic, String transactionalId) {
        if (caller.isEmpty()) {
            return Optional.empty();
        }
        var refusal = refusal(caller.get(), RequiredPermission.topic(Operation.WRITE, topic));
        return refusal.isPresent() || transactionalId.isEmpty()
                ? refusal
                : refusal(caller.get(), RequiredPermission.transactionalId(Operation.WRITE, transactionalId));
    }

    private Optional<Problem> refusal(Caller by, RequiredPermission.Right need) {
        var now = by.authorizer().rules();
        if (allowed.get(need) == now) {
            return Optional.empty();
        }
        var client = by.origin().client();
        if (!by.authorizer().allows(client, need)) {
            allowed.remove(need);
            return Optional.of(AccessProblems.problem(client, need));
        }
        // With `auth.mode=observe` the right may be missing, and then each use of it is counted.
        if (by.authorizer().enforces()
                && allowed.size() < REMEMBERED_MAX
                && need.name().length() <= NAME_CHARS_MAX) {
            allowed.put(need, now);
        }
        return Optional.empty();
    }
}
