package io.weirlog.kafka.network;

import io.netty.buffer.ByteBufAllocator;
import io.weirlog.kafka.ServedApis;
import io.weirlog.kafka.api.AnswerErrors;
import io.weirlog.kafka.api.BoundedReader;
import io.weirlog.kafka.api.Frame;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.log.LogSlice;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

/// One request, from its bytes to those of its answer.
///
/// A message of a login may come bare, without the header of a request. It is answered in the same form, or not at all
/// if the login fails.
final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    /// A fetch of about a hundred partitions. More would keep the thread from its other connections.
    private static final int IN_PLACE_BYTES_MAX = 4 << 10;

    private final ServedApis apis;
    private final ServedApi<?> api;
    private final RequestHeaderData header;
    private final ByteBuffer body;
    private final boolean bare;
    private final RequestContext context;
    private final Encoding encoding;
    private final int requestBytes;
    private final long arrivedNanos = System.nanoTime();
    private volatile Duration delay = Duration.ZERO;

    /// How the connection takes answers.
    ///
    /// @param thread the connection's own
    /// @param throttle charged with what comes and goes
    record Encoding(ByteBufAllocator buffers, boolean tls, Executor thread, Throttle throttle) {}

    /// What the connection has to do for a request.
    sealed interface Outcome {
        /// @param error that is counted for it; `NONE` if it has none
        record Answer(ResponseWriter.Encoded encoded, Errors error) implements Outcome {}

        record Silence() implements Outcome {}

        /// The connection ends once this is sent.
        record Farewell(Answer answer, String why) implements Outcome {}

        record End(String why) implements Outcome {}

        /// Nobody is there any more who could get it.
        default void drop() {
            switch (this) {
                case Answer(var encoded, var _) -> encoded.release();
                case Farewell(var answer, var _) -> answer.drop();
                case Silence _, End _ -> {}
            }
        }
    }

    private Exchange(
            ServedApis apis,
            ServedApi<?> api,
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
    /// @throws InvalidRequestException if it is none, or one that is not served, or not before a login
    static Exchange open(Frame frame, ServedApis apis, LoginSession session, Encoding encoding) {
        if (session.awaitsBareMessage()) {
            return bare(frame, apis, session, encoding);
        }
        var bytes = frame.buffer();
        var header = beginning(bytes);
        var version = header.requestApiVersion();
        var api = apis.find(header.requestApiKey())
                .orElseThrow(() -> new InvalidRequestException(
                        "it asks for the API " + name(header.requestApiKey()) + ", which is not served"));
        session.admit(api.key(), apis.guard());
        if (api.serves(version)) {
            try {
                header.read(new BoundedReader(bytes), api.key().requestHeaderVersion(version));
            } catch (RuntimeException e) {
                throw new InvalidRequestException("its header cannot be read: " + e, e);
            }
        } else if (api.key() != ApiKeys.API_VERSIONS) {
            throw new InvalidRequestException("it asks for version " + version + " of " + api.key().name
                    + "; served are " + api.from() + " to " + api.to());
        }
        var client = session.client(Objects.requireNonNullElse(header.clientId(), ""));
        var context = context(frame, version, client, session, encoding);
        return new Exchange(apis, api, header, bytes, false, context, encoding);
    }

    private static Exchange bare(Frame frame, ServedApis apis, LoginSession session, Encoding encoding) {
        var api = apis.find(ApiKeys.SASL_AUTHENTICATE.id)
                .orElseThrow(() -> new InvalidRequestException("nobody can log in here"));
        var context = context(frame, (short) 0, session.client(), session, encoding);
        return new Exchange(apis, api, new RequestHeaderData(), frame.buffer(), true, context, encoding);
    }

    private static RequestContext context(
            Frame frame, short version, ClientIdentity client, LoginSession session, Encoding encoding) {
        return new RequestContext(
                version,
                client,
                frame,
                new RequestContext.Connection(encoding.thread(), session),
                new CompletableFuture<>(),
                new CompletableFuture<>());
    }

    /// What all versions of the header begin with.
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

    ServedApi.Course course() {
        return api.course() == ServedApi.Course.ONE_BY_ONE_IN_PLACE && requestBytes > IN_PLACE_BYTES_MAX
                ? ServedApi.Course.ONE_BY_ONE
                : api.course();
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

    /// Once it is answered: how long the client has to wait before its next request, since it is beyond a quota.
    Duration delay() {
        return delay;
    }

    /// Reads the body and has it answered. The future does not fail.
    CompletableFuture<Outcome> answer() {
        AbstractRequest request;
        try {
            if (!api.serves(context.version())) {
                return CompletableFuture.completedFuture(
                        encoded(new Reply.Body(apis.unsupportedVersion()), (short) 0, Errors.UNSUPPORTED_VERSION));
            }
            request = bare
                    ? login()
                    : AbstractRequest.parseRequest(api.key(), context.version(), new BoundedReader(body)).request;
        } catch (RuntimeException | Error e) {
            return CompletableFuture.completedFuture(
                    new Outcome.End("its " + api.key().name + " request cannot be read: " + e));
        }
        CompletableFuture<Reply> reply;
        try {
            reply = api.answer(request.data(), context);
        } catch (RuntimeException | Error e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handle((given, failure) -> {
            delay = RequestQuota.charge(encoding.throttle(), context.client(), api.key(), requestBytes);
            return failure == null ? outcome(request, given) : failed(request, failure);
        });
    }

    private AbstractRequest login() {
        var message = new byte[body.remaining()];
        body.get(message);
        return new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(message), (short) 0);
    }

    private Outcome outcome(AbstractRequest request, Reply reply) {
        return switch (reply) {
            case Reply.Silence() -> new Outcome.Silence();
            case Reply.End(var why) -> new Outcome.End(why);
            case Reply.Farewell(var message, var why) -> farewell(outcome(request, new Reply.Body(message)), why);
            case Reply.Body body -> {
                try {
                    var error = AnswerErrors.first(body.message(), context.version());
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

    private static Outcome farewell(Outcome last, String why) {
        return last instanceof Outcome.Answer answer ? new Outcome.Farewell(answer, why) : new Outcome.End(why);
    }

    private Outcome encoded(Reply.Body body, short version, Errors error) {
        delay = RequestQuota.longer(delay, RequestQuota.charge(encoding.throttle(), context.client(), body.message()));
        if (!delay.isZero()) {
            RequestQuota.tell(body.message(), version, delay);
        }
        if (bare) {
            return body.message() instanceof SaslAuthenticateResponseData login && error == Errors.NONE
                    ? new Outcome.Answer(ResponseWriter.bare(encoding.buffers(), login.authBytes()), error)
                    : new Outcome.End("it could not log in");
        }
        var encoded = ResponseWriter.write(
                encoding.buffers(),
                encoding.tls(),
                new ResponseHeaderData().setCorrelationId(header.correlationId()),
                api.key().responseHeaderVersion(version),
                body,
                version);
        return new Outcome.Answer(encoded, error);
    }

    /// The request's own form of an error, for all that was asked.
    private Outcome failed(AbstractRequest request, Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        var error = told(cause);
        if (cause instanceof Error) {
            // Memory is short, or a file cannot be read: another answer may fail too. Clients ask again.
            return new Outcome.End("its " + api.key().name + " request failed: " + cause);
        }
        if (api.key() == ApiKeys.PRODUCE && error instanceof UnknownServerException) {
            // Some batches may be in the log. Producers take this error for final, and ask again if they hear nothing.
            return new Outcome.End("its Produce request failed: " + error.getMessage());
        }
        try {
            var answer = request.getErrorResponse(error);
            if (answer != null) {
                return encoded(new Reply.Body(answer.data()), context.version(), Errors.forException(error));
            }
        } catch (RuntimeException | Error e) {
            LOG.debug("no error could be told to {} for its {} request", context.client(), api.key().name, e);
        }
        return new Outcome.End("its " + api.key().name + " request failed: " + error.getMessage());
    }

    private ApiException told(Throwable cause) {
        if (cause instanceof ApiException meant) {
            return meant;
        }
        apis.failures().report(context.client(), api.key(), cause);
        return cause instanceof UncheckedIOException
                ? new KafkaStorageException("the records could not be read: the broker's log says why")
                : new UnknownServerException("the request failed: the broker's log says why");
    }
}
