package io.weirlog.server.peer;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.controller.LinkDelay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Decides when a broker probes the other brokers, and measures the waits. It has no clock, thread or socket.
///
/// All times are those of a clock that stands still while this process does, so a broker never blames another for its
/// own pause. Each link has at most one probe in flight, and a wait goes on over failed probes until one is answered.
final class LinkWatch {
    static final long TICK_MILLIS = 100;
    private static final long INTERVAL_MILLIS = 500;
    /// A longer time between two ticks is a pause of this process.
    private static final long STEP_MILLIS_MAX = 250;
    /// This bounds the traffic. With more than 50 brokers it lengthens the interval.
    private static final int PROBES_PER_TICK_MAX = 10;

    /// The usual wait is the shortest of the [#USUAL_PROBES] longest waits that ended within this time.
    private static final long WINDOW_MILLIS = 10_000;

    private static final int USUAL_PROBES = 5;
    /// After such a wait the link is probed at each tick, so that the probes meet the whole length of further stalls.
    private static final long SUSPECT_MILLIS = 250;

    private final Map<BrokerId, Link> links = new TreeMap<>();
    private long tickedMillis;
    private long pausedMillis;

    /// @param number distinguishes the probe from all others of its link
    record Probe(BrokerId to, BrokerEpoch epoch, long number) {}

    /// @param refused whether the host has refused the connection
    record Failure(String message, boolean refused) {}

    private record Wait(long endMillis, long millis) {}

    private static final class Link {
        final BrokerEpoch epoch;
        /// The noticeable waits of the window, the oldest first. A tick adds at most one.
        final Deque<Wait> waits = new ArrayDeque<>();

        Optional<Probe> inFlight = Optional.empty();
        OptionalLong waitingSinceMillis = OptionalLong.empty();
        Optional<Failure> error = Optional.empty();
        long sentMillis;
        long answeredMillis;
        long calledMillis;
        /// The other broker's wait for this one, as of its last answer.
        long reverseWaitMillis;

        Link(BrokerEpoch epoch, long nowMillis) {
            this.epoch = epoch;
            this.sentMillis = nowMillis - INTERVAL_MILLIS;
            this.answeredMillis = nowMillis;
            this.calledMillis = nowMillis;
        }

        boolean isDue(long nowMillis) {
            return inFlight.isEmpty() && (nowMillis - sentMillis >= INTERVAL_MILLIS || isSuspect());
        }

        private boolean isSuspect() {
            return error.isEmpty()
                    && !waits.isEmpty()
                    && waits.stream().anyMatch(wait -> wait.millis() >= SUSPECT_MILLIS);
        }

        long usualMillis() {
            if (waits.size() < USUAL_PROBES) {
                return 0;
            }
            return waits.stream()
                    .map(Wait::millis)
                    .sorted(Comparator.reverseOrder())
                    .skip(USUAL_PROBES - 1)
                    .findFirst()
                    .orElseThrow();
        }
    }

    LinkWatch(long nowMillis) {
        tickedMillis = nowMillis;
    }

    private long ownMillis(long nowMillis) {
        return Math.min(nowMillis, tickedMillis + STEP_MILLIS_MAX) - pausedMillis;
    }

    /// Returns the probes to send now. Each must end with [#answered] or [#failed].
    ///
    /// @param others the brokers to measure. The measurement of a broker begins anew with each epoch
    List<Probe> tick(long nowMillis, Map<BrokerId, BrokerEpoch> others) {
        long own = ownMillis(nowMillis);
        pausedMillis = nowMillis - own;
        tickedMillis = nowMillis;
        links.entrySet().removeIf(link -> !link.getValue().epoch.equals(others.get(link.getKey())));
        others.forEach((broker, epoch) -> links.computeIfAbsent(broker, _ -> new Link(epoch, own)));
        var due = new ArrayList<Map.Entry<BrokerId, Link>>();
        for (var link : links.entrySet()) {
            link.getValue().waits.removeIf(wait -> own - wait.endMillis() > WINDOW_MILLIS);
            if (link.getValue().isDue(own)) {
                due.add(link);
            }
        }
        due.sort(Comparator.comparingLong(link -> link.getValue().sentMillis));
        var probes = new ArrayList<Probe>();
        for (var link : due.subList(0, Math.min(due.size(), PROBES_PER_TICK_MAX))) {
            probes.add(send(link.getKey(), link.getValue(), own));
        }
        return probes;
    }

    private static Probe send(BrokerId to, Link link, long ownMillis) {
        var probe = new Probe(to, link.epoch, ownMillis);
        link.inFlight = Optional.of(probe);
        link.sentMillis = ownMillis;
        link.waitingSinceMillis = OptionalLong.of(link.waitingSinceMillis.orElse(ownMillis));
        return probe;
    }

    /// @param reverseWaitMillis the other broker's [#waitMillis] for this one
    void answered(long nowMillis, Probe probe, long reverseWaitMillis) {
        awaiting(probe).ifPresent(link -> {
            long own = ownMillis(nowMillis);
            long waited = own - link.waitingSinceMillis.orElse(own);
            if (waited >= LinkDelay.REPORTED_MILLIS_MIN) {
                link.waits.add(new Wait(own, waited));
            }
            link.inFlight = Optional.empty();
            link.waitingSinceMillis = OptionalLong.empty();
            link.error = Optional.empty();
            link.answeredMillis = own;
            link.reverseWaitMillis = reverseWaitMillis;
        });
    }

    void failed(Probe probe, Failure error) {
        awaiting(probe).ifPresent(link -> {
            link.inFlight = Optional.empty();
            link.error = Optional.of(error);
        });
    }

    private Optional<Link> awaiting(Probe probe) {
        return link(probe.to()).filter(link -> link.inFlight.equals(Optional.of(probe)));
    }

    private Optional<Link> link(BrokerId broker) {
        return Optional.ofNullable(links.get(broker));
    }

    /// Forgets the links that have waited this long, so that the next tick probes them anew. Returns their brokers.
    List<BrokerId> abandon(long nowMillis, long waitMillis) {
        var stuck = links.keySet().stream()
                .filter(broker -> waitMillis(nowMillis, broker) >= waitMillis)
                .toList();
        stuck.forEach(links::remove);
        return stuck;
    }

    /// Records a probe of another broker.
    void calledBy(long nowMillis, BrokerId broker) {
        link(broker).ifPresent(link -> link.calledMillis = ownMillis(nowMillis));
    }

    /// Returns how long this broker has been waiting for an answer from that one.
    long waitMillis(long nowMillis, BrokerId broker) {
        long own = ownMillis(nowMillis);
        return link(broker)
                .map(link -> own - link.waitingSinceMillis.orElse(own))
                .orElse(0L);
    }

    /// Whether most other brokers answer this one, and say that they wait for it, although none of their probes has
    /// arrived for this long.
    boolean isUnreachable(long nowMillis, long silenceMillis) {
        long own = ownMillis(nowMillis);
        int waiting = 0;
        for (var link : links.values()) {
            if (own - link.answeredMillis < silenceMillis
                    && own - link.calledMillis >= silenceMillis
                    && link.reverseWaitMillis >= INTERVAL_MILLIS) {
                waiting++;
            }
        }
        return 2 * waiting > links.size();
    }

    /// Returns the links whose delay is worth reporting.
    List<LinkDelay> delays(long nowMillis) {
        return links.entrySet().stream()
                .map(link -> new LinkDelay(
                        link.getKey(),
                        link.getValue().epoch,
                        waitMillis(nowMillis, link.getKey()),
                        link.getValue().usualMillis()))
                .filter(delay -> Math.max(delay.waitMillis(), delay.usualMillis()) >= LinkDelay.REPORTED_MILLIS_MIN)
                .toList();
    }

    /// Returns why the last probe failed; empty if a later one was answered.
    Optional<Failure> error(BrokerId broker) {
        return link(broker).flatMap(link -> link.error);
    }

    /// Returns the time since each measured broker last answered a probe or sent one.
    Map<BrokerId, Long> silences(long nowMillis) {
        long own = ownMillis(nowMillis);
        var silences = new TreeMap<BrokerId, Long>();
        links.forEach((broker, link) -> silences.put(broker, own - Math.max(link.answeredMillis, link.calledMillis)));
        return silences;
    }
}
