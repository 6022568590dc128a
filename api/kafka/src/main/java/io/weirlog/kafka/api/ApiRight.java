package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.security.Authorizer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A row of `ApiRights`.
///
/// @param needs what is checked; a request that has no such thing needs no right to it
public record ApiRight<Q extends ApiMessage>(ApiKeys key, Class<Q> request, List<Need> needs, Gate<Q> gate) {
    /// A right to the things that a request names, or to the cluster.
    public record Need(Operation operation, ResourceType type) {
        @Override
        public String toString() {
            return operation + " " + type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /// Requests that go this way are judged before the API's handler gets them.
    public <R extends ApiMessage> ServedApi<R> before(ServedApi<R> api, Authorizer guard) {
        return api.handledBy((asked, context) -> gate.pass(
                request.cast(asked),
                new RequestAuthorizer(guard, context.client(), context.version()),
                rest -> api.answer(rest, context)));
    }

    /// For people.
    public String text() {
        if (needs.isEmpty()) {
            return LoginSession.BEFORE_LOGIN.contains(key) ? "nothing" : "a login";
        }
        return needs.stream().map(Need::toString).collect(Collectors.joining(", "));
    }
}
