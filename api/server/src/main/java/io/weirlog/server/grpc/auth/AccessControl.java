package io.weirlog.server.grpc.auth;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.Admission;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.Authenticator.ScramProof;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.DenialRecorder;
import io.weirlog.server.security.FixedRights;
import io.weirlog.server.security.LockoutCheck;
import io.weirlog.server.security.LoginRefused;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.server.security.TokenFiles;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Wires authentication and authorization for all ports of a node.
public final class AccessControl implements AutoCloseable {
    /// The pseudo-user under which connections with the metrics token are counted.
    private static final Admission SCRAPER = new Admission.User("auth.metrics.token.file");

    private final BrokerAuthenticator authenticator;
    private final TokenFiles tokens;
    private final FixedRights fixed;
    private final ClusterClock time;
    private final Optional<Enforced> enforced;

    /// The components that exist unless `auth.mode` is off.
    private record Enforced(
            AclAuthorizer authorizer, AuthorizedStreams open, AuthInterceptor interceptor, AuditLog auditLog) {}

    private AccessControl(
            BrokerAuthenticator authenticator,
            TokenFiles tokens,
            FixedRights fixed,
            ClusterClock time,
            Optional<Enforced> enforced) {
        this.time = time;
        this.authenticator = authenticator;
        this.tokens = tokens;
        this.fixed = fixed;
        this.enforced = enforced;
    }

    /// @param metadata has the users, their tokens and their rights
    /// @param executor runs slow logins
    public static AccessControl open(
            NodeConfig.Auth config,
            TokenFiles tokens,
            MetadataFeed metadata,
            ClusterClock time,
            MeterRegistry registry,
            Executor executor) {
        var clock = time.withZone(ZoneOffset.UTC);
        var authenticator =
                new BrokerAuthenticator(config, () -> metadata.image().access(), clock, tokens.admin());
        var fixed = new FixedRights(config.superUsers(), config.adminTokenFile().isPresent(), metadata::image);
        if (config.mode() == AuthMode.OFF) {
            return new AccessControl(authenticator, tokens, fixed, time, Optional.empty());
        }
        var auditLog = new AuditLog(clock);
        auditLog.start();
        var authorizer = new AclAuthorizer(
                config.mode(), fixed, () -> metadata.image().access(), new DenialRecorder(registry, auditLog));
        var open = new AuthorizedStreams(authenticator, authorizer, clock);
        var interceptor = new AuthInterceptor(authenticator, authorizer, metadata::image, open, auditLog, executor);
        return new AccessControl(
                authenticator, tokens, fixed, time, Optional.of(new Enforced(authorizer, open, interceptor, auditLog)));
    }

    /// Throws if a method of these services has no row in `RpcTable`.
    public static void requireRows(Collection<ServerServiceDefinition> services) {
        for (var service : services) {
            for (var method : service.getMethods()) {
                var name = method.getMethodDescriptor().getFullMethodName();
                if (RpcTable.row(method.getMethodDescriptor()).isEmpty()) {
                    throw new IllegalStateException(name
                            + " has no row in RpcTable: say there what clients need for it, and in"
                            + " docs/reference/rights.md");
                }
            }
        }
    }

    /// Returns the clock by which logins and tokens expire.
    public ClusterClock clock() {
        return time;
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    /// Returns the rights that do not depend on access rules.
    public FixedRights fixed() {
        return fixed;
    }

    public Authorizer authorizer() {
        return enforced.<Authorizer>map(Enforced::authorizer).orElse(Authorizer.OPEN);
    }

    /// Returns the interceptor for all client calls. With `auth.mode=off` it only identifies their users.
    ///
    /// @param executor runs slow logins
    public ServerInterceptor interceptor(Executor executor) {
        return enforced.<ServerInterceptor>map(Enforced::interceptor)
                .orElseGet(() -> new IdentifyingInterceptor(authenticator, executor));
    }

    /// Returns the interceptors for calls that a service makes in the context of a client's call. They authorize and
    /// audit those as the client's own.
    public List<ServerInterceptor> nested() {
        return enforced.stream().map(there -> there.interceptor().nested()).toList();
    }

    /// Returns whether the change takes the right to change rules from the current call's client.
    public boolean locksCallerOut(MetadataImage image, AccessRequest change) {
        var author = RequestOrigin.current().client();
        return authorizer().isOn() && !fixed.isSuper(author) && LockoutCheck.follows(image, change, author);
    }

    /// Returns the filter that lets the [#interceptor] remember a connection's identity.
    public ServerTransportFilter connectionFilter() {
        return ConnectionIdentity.filter(authenticator);
    }

    /// Decides whether a client may read `/metrics`. May take as long as a login.
    ///
    /// @param authorization the client's authorization header
    public Admission admitScrape(ClientIdentity client, Optional<String> authorization) {
        if (isMetricsToken(authorization)) {
            return SCRAPER;
        }
        return admission(client, authorization, RequiredPermission.cluster(Operation.DESCRIBE));
    }

    public boolean isMetricsToken(Optional<String> authorization) {
        try {
            return Credentials.of(authorization).orElse(null) instanceof Credentials.Bearer(var token)
                    && tokens.isMetricsToken(token);
        } catch (LoginRefused malformed) {
            return false; // The login that follows refuses and records the malformed credentials.
        }
    }

    /// Decides whether a client may make JSON calls at all. The services check the rights for each.
    public Admission admitCall(ClientIdentity client, Optional<String> authorization) {
        return admission(client, authorization, new RequiredPermission.Identity());
    }

    /// As [#admitCall] for a password or token that is known to be valid; otherwise empty. Does not block.
    public Optional<Admission> admitKnownUser(ClientIdentity client, Optional<String> authorization) {
        return enforced.flatMap(there -> there.interceptor().knownUser(client, authorization));
    }

    private Admission admission(ClientIdentity client, Optional<String> authorization, RequiredPermission need) {
        return enforced.map(there -> there.interceptor().admission(client, authorization, need))
                .orElseGet(Admission.Open::new);
    }

    /// `AccessService.Login`.
    public StreamObserver<LoginRequest> login(
            StreamObserver<LoginResponse> answers, int featureLevel, Function<ScramProof, CompletableFuture<?>> keys) {
        return new LoginCall(authenticator, answers, authorizer(), RequestOrigin.current(), featureLevel, keys);
    }

    @Override
    public void close() {
        enforced.ifPresent(there -> {
            there.open().close();
            there.auditLog().close();
        });
    }
}
