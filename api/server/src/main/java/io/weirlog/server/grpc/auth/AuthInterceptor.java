package io.weirlog.server.grpc.auth;

import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.Admission;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.LoginRefused;
import io.weirlog.server.security.RequiredPermission;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Authenticates each call of a client, and authorizes each of its requests.
///
/// ```
/// headers --> login --> each request: the permissions that RpcTable lists for it --> the service
///             (unknown: UNAUTHENTICATED)  (not met: PERMISSION_DENIED)
/// ```
/// Services see only [CallRights].
final class AuthInterceptor implements ServerInterceptor {
    private static final RequiredPermission SOMEBODY = new RequiredPermission.Identity();
    private static final Context.Key<Authentication> CALLER = Context.key("weirlog-authentication");

    private final BrokerAuthenticator authenticator;
    private final AclAuthorizer authorizer;
    private final Supplier<MetadataImage> metadata;
    private final AuthorizedStreams open;
    private final AuditLog auditLog;
    private final Executor executor;

    /// @param executor runs slow logins
    AuthInterceptor(
            BrokerAuthenticator authenticator,
            AclAuthorizer authorizer,
            Supplier<MetadataImage> metadata,
            AuthorizedStreams open,
            AuditLog auditLog,
            Executor executor) {
        this.authenticator = authenticator;
        this.authorizer = authorizer;
        this.metadata = metadata;
        this.open = open;
        this.auditLog = auditLog;
        this.executor = executor;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var method = call.getMethodDescriptor().getFullMethodName();
        var rpc = RpcTable.row(call.getMethodDescriptor()).orElse(null);
        if (rpc == null) {
            return ServiceBuilder.refuse(call, ServerProblems.internal("no permissions are defined for " + method));
        }
        if (rpc.kind() == Rpc.Kind.OPEN) {
            return next.startCall(call, headers);
        }
        var origin = RequestOrigin.current();
        try {
            var connection = ConnectionIdentity.of(call, authenticator);
            var header = headers.get(Credentials.HEADER);
            if (header == null) {
                recognize(origin, connection);
                return admit(call, headers, next, rpc, new Authentication(origin, Optional.empty(), Optional.empty()));
            }
            var shown = Credentials.of(Optional.of(header)).orElseThrow();
            checkPrivacy(shown, isPrivate(call, origin.client()));
            var before = new Authentication.Basis(authorizer.image(), authenticator.adminToken());
            var login = connection.quickly(header, shown);
            if (login.isPresent()) {
                var authentication = authentication(origin, shown, login.get()).basedOn(before);
                return admit(call, headers, next, rpc, authentication);
            }
            return later(call, headers, next, rpc, shown);
        } catch (LoginRefused refused) {
            return refused(call, headers, next, rpc, refused);
        }
    }

    /// Returns the interceptor for calls within a call that this one has admitted. They have that call's login.
    ServerInterceptor nested() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                var rpc = RpcTable.row(call.getMethodDescriptor()).orElseThrow();
                return admit(call, headers, next, rpc, Objects.requireNonNull(CALLER.get()));
            }
        };
    }

    /// Authenticates and authorizes an HTTP request. May take as long as a login.
    Admission admission(ClientIdentity client, Optional<String> authorization, RequiredPermission need) {
        if (authorizer.enforces() && metadata.get().index() == 0) {
            // No metadata are loaded yet, so valid credentials would be reported as wrong.
            return new Admission.Refused(ServerProblems.starting());
        }
        var proved = client;
        try {
            var shown = Credentials.of(authorization);
            if (shown.isPresent()) {
                checkPrivacy(shown.get(), client.isPrivate());
                proved = client.provedToBe(
                        Credentials.login(authenticator, shown.get()).user());
                authorizer.loggedIn(proved);
            } else if (client.principal() instanceof ClientIdentity.Principal.Certificate) {
                proved = authenticator.recognize(client);
                authorizer.loggedIn(proved);
            }
        } catch (LoginRefused refused) {
            proved = client.unproved();
            if (!authorizer.observes(proved, refused)) {
                return new Admission.Refused(AccessProblems.problem(refused));
            }
        }
        if (!authorizer.allows(proved, need)) {
            return new Admission.Refused(AccessProblems.problem(proved, need));
        }
        return proved.principal() instanceof ClientIdentity.Principal.Anonymous
                ? new Admission.Anonymous()
                : new Admission.User(proved.principalName());
    }

    /// Returns the admission of an HTTP request whose login is cheap and succeeds. Others are left to [#admission].
    Optional<Admission> knownUser(ClientIdentity client, Optional<String> authorization) {
        try {
            var shown = Credentials.of(authorization);
            if (shown.isEmpty() || metadata.get().index() == 0) {
                return Optional.empty();
            }
            checkPrivacy(shown.get(), client.isPrivate());
            var proved = Credentials.quickly(authenticator, shown.get()).map(login -> client.provedToBe(login.user()));
            proved.ifPresent(authorizer::loggedIn);
            return proved.map(user -> authorizer.allows(user, SOMEBODY)
                    ? new Admission.User(user.principalName())
                    : new Admission.Refused(AccessProblems.problem(user, SOMEBODY)));
        } catch (LoginRefused refused) {
            return Optional.empty();
        }
    }

    static void checkPrivacy(Credentials shown, boolean isPrivate) throws LoginRefused {
        if (shown instanceof Credentials.Basic && !isPrivate) {
            throw new LoginRefused("passwords are accepted only over TLS: use a token, or AccessService.Login");
        }
    }

    /// Maps a client certificate to its user and records the login. The Kafka port records its own logins.
    private void recognize(RequestOrigin origin, ConnectionIdentity connection) throws LoginRefused {
        if (origin.client().principal() instanceof ClientIdentity.Principal.Certificate) {
            origin.proved(connection.recognized(origin.client(), authenticator::recognize));
            authorizer.loggedIn(origin.client());
        }
    }

    private Authentication authentication(RequestOrigin origin, Credentials shown, Login login) {
        origin.proved(origin.client().provedToBe(login.user()));
        authorizer.loggedIn(origin.client());
        return new Authentication(origin, Optional.of(shown), Optional.of(login));
    }

    static boolean isPrivate(ServerCall<?, ?> call, ClientIdentity client) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null || client.isPrivate();
    }

    private <Q, R> ServerCall.Listener<Q> later(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Rpc rpc, Credentials shown) {
        var origin = RequestOrigin.current();
        return BufferingListener.later(call, executor, () -> {
            try {
                var login = Credentials.login(authenticator, shown);
                return admit(call, headers, next, rpc, authentication(origin, shown, login));
            } catch (LoginRefused refused) {
                return refused(call, headers, next, rpc, refused);
            }
        });
    }

    private <Q, R> ServerCall.Listener<Q> refused(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Rpc rpc, LoginRefused refused) {
        var origin = RequestOrigin.current();
        origin.proved(origin.client().unproved());
        // Refuse an expired session even in `observe` mode, or its client would stay anonymous instead of logging in.
        return authorizer.observes(origin.client(), refused) && !refused.isExpired()
                ? admit(call, headers, next, rpc, new Authentication(origin, Optional.empty(), Optional.empty()))
                : ServiceBuilder.refuse(call, AccessProblems.problem(refused));
    }

    private <Q, R> ServerCall.Listener<Q> admit(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            Rpc rpc,
            Authentication authentication) {
        // Check the identity before the service opens a stream or reads the first request, which may be large.
        var client = authentication.origin().client();
        if (!authorizer.allows(client, SOMEBODY)) {
            return ServiceBuilder.refuse(call, AccessProblems.problem(client, SOMEBODY));
        }
        var callAuthorizer = new CallAuthorizer(rpc, authentication, authorizer, metadata, auditLog);
        var rights = new CallRights(
                authorizer,
                authentication.origin(),
                callAuthorizer::lastingRefusal,
                () -> open.loginLeft(authentication));
        var context = Context.current().withValues(CallRights.KEY, rights, CALLER, authentication);
        return AuthorizedCall.begin(call, headers, next, callAuthorizer, context, open);
    }
}
