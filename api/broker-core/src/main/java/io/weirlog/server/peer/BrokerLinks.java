package io.weirlog.server.peer;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ConnectTimeoutException;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.SafeText;
import io.weirlog.internal.v1.DemotedBroker;
import io.weirlog.internal.v1.LinkServiceGrpc;
import io.weirlog.internal.v1.LinkVitals;
import io.weirlog.internal.v1.ProbeRequest;
import io.weirlog.internal.v1.ProbeResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.LinkDelay;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.metadata.controller.LinkTimes;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.StreamSilence;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.tls.TlsFailure;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Probes the other brokers in service as [LinkWatch] decides, and answers their probes. Both run on network threads,
/// so they never wait behind the work of clients. Thread-safe.
public final class BrokerLinks implements MetadataListener, AutoCloseable {
    /// It exceeds the connect timeout, whose error says more than a missed deadline.
    private static final Duration PROBE_MAX = Duration.ofSeconds(6);

    private static final int ERROR_CHARS_MAX = 300;
    private static final ByteString PADDING = ByteString.copyFrom(new byte[LinkWatch.PADDING_BYTES_MAX]);

    private final NodeIdentity identity;
    private final Connections connections;
    private final Verdicts verdicts;
    private final LinkTimes times;
    private final Runnable unreachable;
    private final ScheduledFuture<?> ticks;
    /// Guarded by this object.
    private final LinkWatch watch;

    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile List<Demotion> demotions = List.of();
    /// When `unreachable` may run again. Only the timer uses it.
    private long nextAlarmMillis = nowMillis();
    /// The image of the last tick. Only the timer uses it.
    private MetadataImage ticked = MetadataImage.EMPTY;
    /// The brokers to measure in `ticked`. Only the timer uses them.
    private Map<BrokerId, BrokerEpoch> others = Map.of();

    /// Only the timer uses them.
    private final Map<Route, ProbeStream> streams = new HashMap<>();

    private record Route(BrokerId to, Lane lane) {}

    /// This broker's connections to the others; see [Lane].
    ///
    /// @param streams returns the silence of the replication stream from a broker. It must not block
    public record Connections(
            NodeConnections control,
            NodeConnections relay,
            NodeConnections padded,
            Function<BrokerId, StreamSilence> streams) {
        private NodeConnections of(Lane lane) {
            return switch (lane) {
                case CONTROL -> control;
                case RELAY -> relay;
                case PADDED -> padded;
            };
        }
    }

    /// @param timer runs short tasks
    /// @param unreachable runs now and then while most other brokers cannot call this one. It must not block
    public BrokerLinks(
            NodeIdentity identity,
            Connections connections,
            Verdicts verdicts,
            LinkTimes times,
            ScheduledExecutorService timer,
            Runnable unreachable) {
        this.times = times;
        this.unreachable = unreachable;
        this.identity = identity;
        this.connections = connections;
        this.verdicts = verdicts;
        this.watch = new LinkWatch(nowMillis(), times, connections.streams());
        this.ticks = Scheduler.every(Duration.ofMillis(LinkWatch.TICK_MILLIS), timer, "link-probes", this::tick);
    }

    @Override
    public void onSnapshot(MetadataImage newest) {
        image = newest;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(LinkServiceGrpc.getServiceDescriptor())
                .unary(LinkServiceGrpc.getProbeMethod(), this::answer)
                .add(LinkServiceGrpc.getProbesMethod(), ProbeStream.answering(this::answer))
                .build();
    }

    private synchronized ProbeResponse answer(ProbeRequest request) {
        identity.require(request.getCaller());
        var caller = new BrokerId(request.getCaller().getFromNodeId());
        watch.calledBy(nowMillis(), caller);
        return ProbeResponse.newBuilder()
                .setWaitMillis(watch.controlWaitMillis(nowMillis(), caller))
                .setPadding(request.getPadding())
                .build();
    }

    private void tick() {
        var known = image;
        if (!known.equals(ticked)) {
            others = othersIn(known);
            ticked = known;
            List.copyOf(streams.keySet()).stream()
                    .filter(route -> !others.containsKey(route.to()))
                    .forEach(this::endStream);
        }
        List<LinkWatch.Probe> due;
        boolean isUnreachable;
        synchronized (this) {
            due = watch.tick(nowMillis(), others);
            // A lossy controller misses the heartbeats of sound brokers. The demotion shows that the others are better.
            isUnreachable = watch.isUnreachable(nowMillis())
                    || (verdicts.current().demoted().contains(identity.nodeId()) && watch.areMostLinksLossy());
        }
        if (isUnreachable && nowMillis() >= nextAlarmMillis) {
            nextAlarmMillis = nowMillis() + times.freshMillis();
            unreachable.run();
        }
        due.forEach(probe -> send(probe, address(known, probe.to()).orElseThrow()));
    }

    private Map<BrokerId, BrokerEpoch> othersIn(MetadataImage known) {
        var found = new TreeMap<BrokerId, BrokerEpoch>();
        for (var broker : known.brokers()) {
            if (!broker.fenced()
                    && !broker.id().equals(identity.nodeId())
                    && broker.endpoints().containsKey(ListenerNames.INTERNAL)) {
                found.put(broker.id(), broker.epoch());
            }
        }
        return found;
    }

    private static Optional<Endpoint> address(MetadataImage known, BrokerId broker) {
        return known.broker(broker).map(found -> found.endpoints().get(ListenerNames.INTERNAL));
    }

    private void send(LinkWatch.Probe probe, Endpoint address) {
        var answer = new Answer(probe);
        var lane = connections.of(probe.lane());
        var route = new Route(probe.to(), probe.lane());
        var request = ProbeRequest.newBuilder()
                .setCaller(identity.callerTo(probe.to()))
                .setPadding(PADDING.substring(0, probe.paddingBytes()))
                .build();
        try {
            if (probe.needsSuccessor()) {
                lane.replaceSilent(address);
            }
            lane.retryNow(address);
            if (streams.containsKey(route) && !streams.get(route).isUsable(address)) {
                endStream(route);
            }
            // A repeated probe needs a deadline of its own.
            if (probe.needsSuccessor()) {
                LinkServiceGrpc.newStub(lane.channel(address))
                        .withExecutor(Runnable::run)
                        .withDeadlineAfter(PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .probe(request, answer);
            } else {
                streams.computeIfAbsent(route, _ -> new ProbeStream(lane, address, PROBE_MAX))
                        .send(request, answer);
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            // The node stops, or the address is invalid.
            answer.onError(e);
        }
    }

    private void endStream(Route route) {
        Objects.requireNonNull(streams.remove(route)).end();
    }

    private final class Answer implements StreamObserver<ProbeResponse> {
        private final LinkWatch.Probe probe;
        private long reverseWaitMillis;

        Answer(LinkWatch.Probe probe) {
            this.probe = probe;
        }

        @Override
        public void onNext(ProbeResponse response) {
            reverseWaitMillis = response.getWaitMillis();
        }

        @Override
        public void onCompleted() {
            synchronized (BrokerLinks.this) {
                watch.answered(nowMillis(), probe, reverseWaitMillis);
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
                // The link works. A node opens its port before it has all services.
                onCompleted();
                return;
            }
            var error = new LinkWatch.Failure(describe(failure), isRefusal(failure));
            synchronized (BrokerLinks.this) {
                watch.failed(probe, error);
            }
        }
    }

    /// Says in a few words why a connection or a call has failed.
    public static String describe(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no answer within " + PROBE_MAX.toSeconds() + " s";
        }
        if (isRefusal(failure)) {
            // The system's own message is in the language of the locale.
            return "Connection refused";
        }
        var cause = Throwables.getRootCause(failure);
        if (cause instanceof UnknownHostException) {
            return "no host of that name is known";
        }
        var message = TlsFailure.of(failure)
                .map(TlsFailure::message)
                .orElseGet(() -> Objects.toString(cause.getMessage(), cause.toString()));
        return shown(message);
    }

    private static boolean isRefusal(Throwable failure) {
        var cause = Throwables.getRootCause(failure);
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    }

    /// Shortens an error and removes control characters, because a peer chooses parts such as a certificate's names.
    static String shown(String error) {
        return SafeText.of(Ascii.truncate(error, ERROR_CHARS_MAX, "..."));
    }

    /// Returns the part of a heartbeat that is about links; empty while they are not measured.
    public Optional<LinkReport> report() {
        return ticks.isCancelled() ? Optional.empty() : Optional.of(new LinkReport(delays(), demotions()));
    }

    private synchronized List<LinkDelay> delays() {
        return watch.delays(nowMillis());
    }

    /// Returns the broken and slow links of this broker, and the demoted brokers, for health checks and metrics.
    public synchronized LinkVitals vitals() {
        var vitals = LinkVitals.newBuilder();
        demotions().forEach(told -> vitals.addDemoted(message(told)));
        for (var delay : delays()) {
            boolean broken = delay.waitMillis() >= times.brokenMillis();
            if (broken || delay.usualMillis() >= times.slowMillis()) {
                vitals.addLinksBuilder()
                        .setBrokerId(delay.to().value())
                        .setAddress(address(image, delay.to())
                                .map(Endpoint::toString)
                                .orElse(""))
                        .setBroken(broken)
                        .setWaitMillis(broken ? delay.waitMillis() : delay.usualMillis())
                        .setError(watch.error(nowMillis(), delay.to())
                                .map(LinkWatch.Failure::message)
                                .orElse(""));
            }
        }
        return vitals.build();
    }

    /// Receives the active controller's verdict.
    public void demote(List<Demotion> verdict) {
        demotions = List.copyOf(verdict);
        verdicts.demote(verdict.stream().map(Demotion::broker).collect(Collectors.toSet()));
    }

    /// Returns the active controller's last verdict, unless it has expired.
    private List<Demotion> demotions() {
        return verdicts.current().demoted().isEmpty() ? List.of() : demotions;
    }

    public static DemotedBroker message(Demotion demotion) {
        return DemotedBroker.newBuilder()
                .setBrokerId(demotion.broker().value())
                .setBrokerEpoch(demotion.epoch().value())
                .setHoldMillis(demotion.holdMillis())
                .setFlaps(demotion.flaps())
                .build();
    }

    /// Returns the time since the broker last answered a probe or sent one, without the pauses of this process. It is
    /// empty if the broker is not in service.
    public synchronized OptionalLong silenceMillis(BrokerId other) {
        var millis = watch.silences(nowMillis()).get(other);
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis);
    }

    /// Whether the broker's host refused the last probe's connection: the network works, but the process is gone.
    public synchronized boolean refuses(BrokerId other) {
        return watch.error(nowMillis(), other)
                .filter(LinkWatch.Failure::refused)
                .isPresent();
    }

    /// Returns how long this broker has been waiting for the other to answer a probe. Unlike the silence, it also grows
    /// if only this direction of the link is broken.
    public synchronized long waitMillis(BrokerId other) {
        return watch.waitMillis(nowMillis(), other);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        ticks.cancel(false);
    }
}
