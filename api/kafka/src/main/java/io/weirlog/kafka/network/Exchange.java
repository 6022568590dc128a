package io.weirlog.kafka.network;

import io.netty.buffer.ByteBufAllocator;
import io.weirlog.common.Futures;
import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.BoundedReader;
import io.weirlog.kafka.api.ErrorResponses;
import io.weirlog.kafka.api.FetchPacing;
import io.weirlog.kafka.api.Frame;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.RequestContext.Connection;
import io.weirlog.kafka.api.RequestParser;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.log.LogSlice;
import io.weirlog.memory.WorkMemory;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One request, from its bytes to the bytes of its response.
///
/// A message of a login may come bare, without the header of a request. It is answered in the same form, or not at all
/// if the login fails.
final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final String NO_HEAP =
            "the broker has no heap for this large answer now: try again, ask for less, or raise -Xmx";

    private final HandlerRegistry apis;
    private final ApiHandler<?, ?> api;
    private final RequestHeaderData header;
    private final ByteBuffer body;
    private final boolean bare;
    private final RequestContext context;
    private final Encoding encoding;
    private final int requestBytes;
    private final long arrivedNanos = System.nanoTime();
    private volatile Duration delay = Duration.ZERO;

    /// The parts of the connection that are needed to serve a request and encode its response.
    ///
    /// @param thread the connection's event loop
    /// @param throttle knows how long the client has to wait
    /// @param closed completes when the connection has ended
    record Encoding(
            ByteBufAllocator buffers,
            boolean tls,
            Executor thread,
            Throttle throttle,
            CompletableFuture<RequestContext.Closed> closed,
            FetchPacing pacing) {}

    /// The connection's next step for a request.
    sealed interface Result {
        /// @param error the error that the metrics count; `NONE` on success
        record Response(ResponseWriter.Encoded encoded, Errors error) implements Result {}

        record None() implements Result {}

        /// The connection ends once this is sent.
        record LastResponse(Response answer, String why) implements Result {}

        record Disconnect(String why) implements Result {}

        /// Releases a response that will not be sent.
        default void drop() {
            switch (this) {
                case Response(var encoded, var _) -> encoded.release();
                case LastResponse(var answer, var _) -> answer.drop();
                case None _, Disconnect _ -> {}
            }
        }
    }

    private Exchange(
            HandlerRegistry apis,
            ApiHandler<?, ?> api,
            RequestHeaderData header,
            ByteBuffer body,
            boolean bare,
            RequestContext context,
            Encoding encoding) {
        this.apis = apis;
        this.api = api;
        this.header = header;
        this.body = body;
        this.bare = bare;
        this.context = context;
        this.encoding = encoding;
        this.requestBytes = context.frame().length();
    }

    /// Reads the header of a request.
    ///
    /// @throws InvalidRequestException if the header is malformed, the API or version is not served, or the request
    ///     needs a login first
    static Exchange open(Frame frame, HandlerRegistry apis, LoginSession session, Encoding encoding) {
        if (session.awaitsBareMessage()) {
            return bare(frame, apis, session, encoding);
        }
        var bytes = frame.buffer();
        var header = beginning(bytes);
        var version = header.requestApiVersion();
        var api = apis.find(header.requestApiKey())
                .orElseThrow(() -> new InvalidRequestException(
                        "it asks for the API " + name(header.requestApiKey()) + ", which is not served"));
        session.admit(api.key(), apis.authorizer());
        if (api.serves(version)) {
            try {
                header.read(new BoundedReader(bytes), api.key().requestHeaderVersion(version));
            } catch (RuntimeException e) {
                throw new InvalidRequestException("its header cannot be read: " + e, e);
            }
        } else if (api.key() != ApiKeys.API_VERSIONS) {
            throw new InvalidRequestException("it asks for version " + version + " of " + api.key().name
                    + "; the served versions are " + api.minVersion() + " to " + api.maxVersion());
        }
        var client = session.client(Objects.requireNonNullElse(header.clientId(), ""));
        var context = context(
                frame,
                version,
                client,
                new Connection(encoding.thread(), session, apis.authorizer(), encoding.closed(), encoding.pacing()));
        return new Exchange(apis, api, header, bytes, false, context, encoding);
    }

    private static Exchange bare(Frame frame, HandlerRegistry apis, LoginSession session, Encoding encoding) {
        var api = apis.find(ApiKeys.SASL_AUTHENTICATE.id)
                .orElseThrow(() -> new InvalidRequestException("this port serves no logins"));
        var connection =
                new Connection(encoding.thread(), session, apis.authorizer(), encoding.closed(), encoding.pacing());
        var context = context(frame, (short) 0, session.client(), connection);
        return new Exchange(apis, api, new RequestHeaderData(), frame.buffer(), true, context, encoding);
    }

    private static RequestContext context(Frame frame, short version, ClientIdentity client, Connection connection) {
        return new RequestContext(
                version, client, frame, connection, new CompletableFuture<>(), new CompletableFuture<>());
    }

    /// Reads the fields with which all versions of the header begin.
    private static RequestHeaderData beginning(ByteBuffer bytes) {
        var first = bytes.duplicate();
        return new RequestHeaderData()
                .setRequestApiKey(first.getShort())
                .setRequestApiVersion(first.getShort())
                .setCorrelationId(first.getInt());
    }

    private static String name(short key) {
        return ApiKeys.hasId(key) ? ApiKeys.forId(key).name : Short.toString(key);
    }

    Pipelining pipelining() {
        return api.pipelining() == Pipelining.SERIAL_INLINE && requestBytes > RequestContext.SHORT_BYTES_MAX
                ? Pipelining.SERIAL
                : api.pipelining();
    }

    ApiKeys key() {
        return api.key();
    }

    /// The time since the whole request had arrived.
    long ageNanos() {
        return System.nanoTime() - arrivedNanos;
    }

    RequestContext context() {
        return context;
    }

    /// Returns the throttle time that must pass before the client's next request. Valid once this request is answered.
    Duration delay() {
        return delay;
    }

    /// Parses the body and passes it to the handler. The future never completes exceptionally.
    CompletableFuture<Result> answer() {
        AbstractRequest request;
        try {
            if (!api.serves(context.version())) {
                return CompletableFuture.completedFuture(encoded(
                        new Reply.Body(apis.versions().response(Errors.UNSUPPORTED_VERSION)),
                        (short) 0,
                        Errors.UNSUPPORTED_VERSION));
            }
            request = bare ? login() : RequestParser.parse(api.key(), context.version(), body);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.completedFuture(
                    new Result.Disconnect("its " + api.key().name + " request cannot be read: " + e));
        }
        Optional<WorkMemory.Lease> lease;
        try {
            lease = api.reserve(request.data(), context);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.completedFuture(failed(request, e));
        }
        if (lease.isEmpty()) {
            return CompletableFuture.completedFuture(overloaded(request));
        }
        CompletableFuture<Reply> reply;
        try {
            reply = apis.serve(api, request.data(), context);
        } catch (RuntimeException | Error e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handle((given, failure) -> {
            try (var _ = lease.get()) {
                delay = RequestQuota.owed(encoding.throttle(), context.client(), api.key());
                return failure == null ? result(request, given) : failed(request, failure);
            }
        });
    }

    /// Metadata has no error for a request that names no topic, and clients would take its answer for an empty cluster.
    private Result overloaded(AbstractRequest request) {
        return api.key() == ApiKeys.METADATA
                ? new Result.Disconnect(NO_HEAP)
                : failed(request, Errors.REQUEST_TIMED_OUT.exception(NO_HEAP));
    }

    private AbstractRequest login() {
        var message = new byte[body.remaining()];
        body.get(message);
        return new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(message), (short) 0);
    }

    private Result result(AbstractRequest request, Reply reply) {
        return switch (reply) {
            case Reply.None() -> new Result.None();
            case Reply.Disconnect(var why) -> new Result.Disconnect(why);
            case Reply.LastBody(var message, var why) -> last(result(request, new Reply.Body(message)), why);
            case Reply.Body body -> {
                try {
                    var error = api.firstError(body.message(), context.version());
                    yield encoded(body, context.version(), error);
                } catch (RuntimeException e) {
                    body.slices().forEach(LogSlice::close);
                    yield failed(request, new IllegalStateException("its answer cannot be encoded", e));
                } catch (Error e) {
                    body.slices().forEach(LogSlice::close);
                    yield failed(request, e);
                }
            }
        };
    }

    /// Answers a valid login that exceeds the connection quota. Clients report this error and reconnect, whereas they
    /// treat a failed authentication as fatal.
    Result refusedLogin(String why) {
        var error = Errors.POLICY_VIOLATION;
        var answer =
                new SaslAuthenticateResponseData().setErrorCode(error.code()).setErrorMessage(why);
        return last(encoded(new Reply.Body(answer), context.version(), error), why);
    }

    private static Result last(Result last, String why) {
        return last instanceof Result.Response answer
                ? new Result.LastResponse(answer, why)
                : new Result.Disconnect(why);
    }

    private Result encoded(Reply.Body body, short version, Errors error) {
        delay = RequestQuota.longer(delay, RequestQuota.owed(encoding.throttle(), context.client(), body.message()));
        if (!delay.isZero()) {
            api.setThrottleTime(body.message(), version, delay);
        }
        if (bare) {
            return body.message() instanceof SaslAuthenticateResponseData login && error == Errors.NONE
                    ? new Result.Response(ResponseWriter.bare(encoding.buffers(), login.authBytes()), error)
                    : new Result.Disconnect("it could not log in");
        }
        var encoded = ResponseWriter.write(
                encoding.buffers(),
                encoding.tls(),
                new ResponseHeaderData().setCorrelationId(header.correlationId()),
                api.key().responseHeaderVersion(version),
                body,
                version);
        return new Result.Response(encoded, error);
    }

    /// Returns the API's error response for the whole request.
    private Result failed(AbstractRequest request, Throwable failure) {
        var cause = Futures.cause(failure);
        var error = clientError(cause);
        if (cause instanceof Error) {
            // An error response could fail too, for lack of memory or a readable file. Clients reconnect and retry.
            return new Result.Disconnect("its " + api.key().name + " request failed: " + cause);
        }
        if (api.key() == ApiKeys.PRODUCE && error instanceof UnknownServerException) {
            // Some batches may be in the log. Producers treat this error as fatal, but retry after a disconnect.
            return new Result.Disconnect("its Produce request failed: " + error.getMessage());
        }
        try {
            var answer = ErrorResponses.of(request, error);
            if (answer != null) {
                return encoded(new Reply.Body(answer), context.version(), Errors.forException(error));
            }
        } catch (RuntimeException | Error e) {
            LOG.debug("no error response could be sent to {} for its {} request", context.client(), api.key().name, e);
        }
        return new Result.Disconnect("its " + api.key().name + " request failed: " + error.getMessage());
    }

    private ApiException clientError(Throwable cause) {
        if (cause instanceof ApiException expected) {
            return expected;
        }
        apis.failures().report(context.client(), api.key(), cause);
        return cause instanceof UncheckedIOException
                ? new KafkaStorageException("the records could not be read: the broker's log says why")
                : new UnknownServerException("the request failed: the broker's log says why");
    }
}
