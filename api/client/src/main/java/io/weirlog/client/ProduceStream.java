package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One `Produce` stream to one broker. Everything but its gRPC callbacks runs on the sender thread.
///
/// ```
/// OPENING ── initial answered ──▶ OPEN ── the broker drains ──▶ DRAINING ── all answered ──▶ ENDED
///    └───────────── broken, refused or cancelled, from any state ──────────────────────────────▲
/// ```
///
/// Appends are sent only in the OPEN phase, so a stream that breaks earlier has appended nothing.
final class ProduceStream {
    private static final int INBOUND_AHEAD = 256;
    /// Responses are requested in bulk, because each request wakes the network thread.
    private static final int INBOUND_PORTION = INBOUND_AHEAD / 2;
    /// These defaults apply if the broker states no limits.
    private static final int IN_FLIGHT_APPENDS_DEFAULT = 256;
    private static final long IN_FLIGHT_BYTES_DEFAULT = 16 * 1024 * 1024;
    private static final int ALIASES_MAX = 1_000;
    /// The space reserved in a request for fields other than the batch.
    private static final int REQUEST_OVERHEAD_BYTES = 1024;
    /// The time allowed for the first response after throttling. It equals the brokers' default wait for replicas.
    private static final long ANSWER_SECONDS_MAX = 30;

    enum Phase {
        OPENING,
        OPEN,
        DRAINING,
        ENDED
    }

    /// Receives the stream's events on the sender thread.
    interface Listener {
        void opened(ProduceStream stream, ProduceInitialized initialized);

        void answered(ProduceStream stream, AppendResult result);

        void draining(ProduceStream stream);

        /// Reports that the stream has ended. Its in-flight appends will get no answer.
        void ended(ProduceStream stream, Problem problem);
    }

    private final Address address;
    private final ManagedChannel channel;
    private final Listener listener;
    private final Consumer<Runnable> mailbox;
    private final long openedAtNanos = System.nanoTime();
    private long heardNanos = openedAtNanos;
    private final Map<Long, ProducerBatch> inFlight = new LinkedHashMap<>();
    private final Map<String, Alias> aliases = new HashMap<>();
    private final Responses responses = new Responses();
    private Phase phase = Phase.OPENING;
    private long inFlightBytes;
    private int inFlightAppendsMax = IN_FLIGHT_APPENDS_DEFAULT;
    private long inFlightBytesMax = IN_FLIGHT_BYTES_DEFAULT;
    private int batchBytesMax = Integer.MAX_VALUE;
    private long correlationId;
    private boolean gaveUp;
    /// No append is overdue before this time. A throttling broker announces each pause and reads one append after it,
    /// so the others in flight must wait too.
    private long patientUntilNanos = openedAtNanos;

    /// @param mailbox runs tasks on the sender's thread, in order
    ProduceStream(Address address, ManagedChannel channel, Listener listener, Consumer<Runnable> mailbox) {
        this.address = address;
        this.channel = channel;
        this.listener = listener;
        this.mailbox = mailbox;
    }

    void open(DataPlane dataPlane, ProduceInitial initial, CallOptions options) {
        ClientCalls.asyncBidiStreamingCall(channel.newCall(dataPlane.produce(), options), responses);
        responses
                .requests()
                .onNext(Framed.of(
                        ProduceRequest.newBuilder().setInitial(initial).build()));
    }

    Address address() {
        return address;
    }

    ManagedChannel channel() {
        return channel;
    }

    Phase phase() {
        return phase;
    }

    long openedAtNanos() {
        return openedAtNanos;
    }

    /// Returns whether another append may be sent. The last one may exceed the byte limit; the broker then delays
    /// reading.
    boolean takesMore() {
        return phase == Phase.OPEN && inFlight.size() < inFlightAppendsMax && inFlightBytes < inFlightBytesMax;
    }

    /// The largest batch that the broker takes.
    int batchBytesMax() {
        return batchBytesMax;
    }

    /// Returns an error if the batch exceeds this broker's size limit.
    Optional<Problem> refusal(ProducerBatch batch) {
        var bytes = batch.encodedBytes();
        return bytes <= batchBytesMax
                ? Optional.empty()
                : Optional.of(Problems.problem(
                        Status.Code.INVALID_ARGUMENT,
                        ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                        (batch.recordCount() == 1 ? "a record" : "a batch of " + batch.recordCount() + " records")
                                + " takes " + bytes + " bytes, and " + address + " takes at most " + batchBytesMax
                                + " in one request: make it smaller, compress it, or raise max.request.bytes of the brokers",
                        Map.of(
                                "size_bytes", Integer.toString(bytes),
                                "max_bytes", Integer.toString(batchBytesMax))));
    }

    /// Sends a batch; `append` lacks only what this stream adds: the correlation id, the topic and the bytes.
    void send(ProducerBatch batch, ProduceAppend.Builder append) {
        var id = ++correlationId;
        append.setCorrelationId(id);
        name(batch.partition().topic(), append);
        inFlight.put(id, batch);
        inFlightBytes += batch.encodedBytes();
        var request = ProduceRequest.newBuilder().setAppend(append).build();
        responses.requests().onNext(Framed.of(request, batch.attempt()));
    }

    /// Sends the topic name with its alias until an append succeeds: a refused append may not register the alias.
    private void name(String topic, ProduceAppend.Builder append) {
        var alias = aliases.get(topic);
        if (alias == null && aliases.size() < ALIASES_MAX) {
            alias = new Alias(aliases.size() + 1);
            aliases.put(topic, alias);
        }
        if (alias == null || !alias.confirmed) {
            append.setTopic(topic);
        }
        if (alias != null) {
            append.setTopicAlias(alias.number);
        }
    }

    /// Removes and returns the batch for this result, or empty if its correlation id is not in flight.
    Optional<ProducerBatch> take(AppendResult result) {
        var batch = inFlight.remove(result.getCorrelationId());
        if (batch == null) {
            return Optional.empty();
        }
        inFlightBytes -= batch.encodedBytes();
        var alias = aliases.get(batch.partition().topic());
        if (alias != null && result.hasAppended()) {
            alias.confirmed = true;
        }
        return Optional.of(batch);
    }

    /// Returns the time of the broker's last message. A slow but working broker keeps responding.
    long heardNanos() {
        return heardNanos;
    }

    /// Stops waiting for this batch's response. A late response is ignored.
    void giveUp(ProducerBatch batch) {
        if (inFlight.values().remove(batch)) {
            inFlightBytes -= batch.encodedBytes();
            gaveUp = true;
        }
    }

    /// Removes and returns all batches in flight, in send order.
    List<ProducerBatch> takeAll() {
        var all = new ArrayList<>(inFlight.values());
        inFlight.clear();
        inFlightBytes = 0;
        return all;
    }

    boolean hasInFlight() {
        return !inFlight.isEmpty();
    }

    boolean isOverdue(long nowNanos) {
        if (nowNanos - patientUntilNanos < 0) {
            return false;
        }
        for (var batch : inFlight.values()) {
            if (nowNanos - batch.answerDueNanos() > 0) {
                return true;
            }
        }
        return false;
    }

    void onOpened(ProduceInitialized initialized) {
        phase = Phase.OPEN;
        if (initialized.getMaxRequestBytes() > REQUEST_OVERHEAD_BYTES) {
            batchBytesMax = initialized.getMaxRequestBytes() - REQUEST_OVERHEAD_BYTES;
        }
        if (initialized.getMaxInFlightAppends() > 0) {
            inFlightAppendsMax = initialized.getMaxInFlightAppends();
        }
        if (initialized.getMaxInFlightBytes() > 0) {
            inFlightBytesMax = initialized.getMaxInFlightBytes();
        }
    }

    void onDraining() {
        phase = Phase.DRAINING;
    }

    /// Ends a stream with nothing in flight. It is cancelled instead of half-closed if a batch was abandoned: a missing
    /// or unread response would keep the call open for as long as the connection.
    void finish() {
        if (gaveUp) {
            cancel("the remaining responses are no longer needed");
            return;
        }
        phase = Phase.ENDED;
        responses.requests().onCompleted();
    }

    /// Cancels the stream. The listener gets no further calls.
    void cancel(String why) {
        phase = Phase.ENDED;
        responses.requests().cancel(why, null);
    }

    void onEnded() {
        phase = Phase.ENDED;
    }

    private static final class Alias {
        private final int number;
        private boolean confirmed;

        Alias(int number) {
            this.number = number;
        }
    }

    /// Passes responses from the network thread to the sender thread. It requests more only as they are handled, which
    /// bounds the queue.
    private final class Responses extends CallObserver<Framed<ProduceRequest>, ProduceResponse> {
        /// The number of responses handled since the last request for more. Only the sender thread accesses it.
        private int handled;

        @Override
        public void beforeStart(ClientCallStreamObserver<Framed<ProduceRequest>> stream) {
            super.beforeStart(stream);
            stream.disableAutoRequestWithInitial(INBOUND_AHEAD);
        }

        @Override
        public void onNext(ProduceResponse response) {
            mailbox.accept(() -> {
                if (phase != Phase.ENDED) {
                    heardNanos = System.nanoTime();
                    handle(response);
                    if (++handled == INBOUND_PORTION) {
                        requests().request(handled);
                        handled = 0;
                    }
                }
            });
        }

        private void handle(ProduceResponse response) {
            switch (response.getResponseCase()) {
                case INITIAL -> listener.opened(ProduceStream.this, response.getInitial());
                case RESULT -> listener.answered(ProduceStream.this, response.getResult());
                case DRAINING -> listener.draining(ProduceStream.this);
                case THROTTLED -> {
                    var delay = response.getThrottled().getDelay();
                    patientUntilNanos = heardNanos
                            + TimeUnit.SECONDS.toNanos(delay.getSeconds() + ANSWER_SECONDS_MAX)
                            + delay.getNanos();
                }
                // A newer broker may send unknown message types.
                case HEARTBEAT, RESULTS, RESPONSE_NOT_SET -> {}
            }
        }

        @Override
        public void onError(Throwable failure) {
            end(WeirlogException.explain("the connection to " + address + " broke", failure));
        }

        @Override
        public void onCompleted() {
            end(WeirlogException.explain(
                    address + " ended the stream",
                    Status.UNAVAILABLE.withDescription("it gave no reason").asRuntimeException()));
        }

        private void end(Problem problem) {
            mailbox.accept(() -> {
                if (phase != Phase.ENDED) {
                    listener.ended(ProduceStream.this, problem);
                }
            });
        }
    }
}
