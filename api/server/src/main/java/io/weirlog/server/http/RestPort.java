package io.weirlog.server.http;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.tls.HttpTls;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// A port for another product's REST API, which is translated into calls of this node's gRPC services. Requests pass
/// the same checks as those of [JsonApi]: TLS, origin, login, permits and memory. The port also answers the probes.
public final class RestPort implements AutoCloseable {
    /// A fleet of clients starts at once, each with a connection.
    private static final int CONNECTIONS_MAX = 256;
    /// Some clients never repeat a request that got 429. The wait is part of the time in which a request must arrive.
    private static final Duration PERMIT_WAIT_MAX = Duration.ofSeconds(5);

    private final HttpListener listener;
    private final Api api;
    private final Readiness readiness;
    private final HttpLogins logins;
    private final Optional<HttpsGate> https;
    private final RequestPermits permits;
    private volatile Optional<Served> served = Optional.empty();

    /// The routes. Thread-safe.
    public interface Api {
        /// May block, and may let a service's [StatusRuntimeException] pass.
        HttpAnswer answer(RestCall call) throws HttpRefusal;

        /// Gives a refusal the API's form of errors.
        HttpAnswer error(HttpRefusal refusal);
    }

    private record Served(Channel services, OriginCheck origins, HttpMemory memory) {}

    /// Listens, and turns requests away until [#serve].
    ///
    /// @param tls empty: the port speaks plain HTTP
    /// @throws IOException if the address cannot be listened on
    public RestPort(
            HeapAccount account,
            InetSocketAddress address,
            Api api,
            Readiness readiness,
            HttpLogins logins,
            Optional<HttpTls> tls)
            throws IOException {
        this.api = api;
        this.readiness = readiness;
        this.logins = logins;
        this.https = tls.map(own -> new HttpsGate(own, api::error));
        this.permits = new RequestPermits(api::error, PERMIT_WAIT_MAX);
        this.listener = new HttpListener(account, CONNECTIONS_MAX, api::error);
        listener.bind(address, https, new Requests());
    }

    /// @param ownNames this node's host names, in lower case
    /// @return the bytes that requests and their unread answers hold
    public LongSupplier serve(Channel services, Set<String> ownNames, MemoryPlan plan) {
        var memory = new HttpMemory(plan.of(Pool.SCHEMAS), plan.of(Pool.SCHEMAS_WAITING), HttpMemory.WAIT_MAX);
        served = Optional.of(new Served(services, new OriginCheck(ownNames), memory));
        return memory::bytesInUse;
    }

    public int port() {
        return listener.port();
    }

    private final class Requests implements HttpService {
        @Override
        public CompletableFuture<Entry> enter(HttpCall head) {
            if (HttpPort.PROBES.contains(head.path())) {
                return CompletableFuture.completedFuture(Room.SMALL);
            }
            var insecure = https.flatMap(gate -> gate.refusal(head.peer()));
            if (insecure.isPresent()) {
                return CompletableFuture.completedFuture(new Refusal(insecure.get()));
            }
            try {
                served.orElseThrow(() -> new HttpRefusal(ServerProblems.starting()))
                        .origins
                        .keepOut(head);
            } catch (HttpRefusal refusal) {
                return CompletableFuture.completedFuture(new Refusal(api.error(refusal)));
            }
            return logins.call(head, listener.executor()).thenCompose(permits::enter);
        }

        @Override
        public HttpAnswer answer(HttpCall call, Optional<String> user) {
            if (HttpPort.PROBES.contains(call.path())) {
                return HttpPort.probe(call.path(), readiness);
            }
            var own = served.orElseThrow();
            return own.memory.serve(call.client(), user, memory -> answer(call, own.services, memory));
        }

        private HttpAnswer answer(HttpCall call, Channel services, HttpMemory.Account memory) {
            try {
                return api.answer(new RestCall(call, services, memory));
            } catch (HttpRefusal refusal) {
                return api.error(refusal);
            } catch (HttpMemory.Exhausted full) {
                return api.error(full.refusal());
            } catch (StatusRuntimeException e) {
                return api.error(new HttpRefusal(Problems.fromThrowable(e)));
            }
        }
    }

    @Override
    public void close() {
        listener.close();
    }
}
