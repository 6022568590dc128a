package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides from the brokers' reports on their links which broker is demoted, if any. [LateReplicas] acts on that.
///
/// | demoted | event                                                      | next                  |
/// |---------|------------------------------------------------------------|-----------------------|
/// | nobody  | [LinkFaults] names culprits                                | the cheapest of them  |
/// | nobody  | a first heartbeat repeats the former controller's verdict  | that broker           |
/// | B       | a culprit has bad links with more brokers than B           | the cheapest culprit  |
/// | B       | B's links have been good for the hold time                 | nobody                |
/// | B       | B is fenced or registers again                             | nobody                |
///
/// A wait counts only for as long as both ends have been in service and have sent heartbeats with reports. So a silent
/// broker is left to [BrokerLiveness], also while its connections recover afterwards. One that reports nothing is
/// neither judged nor compared with.
///
/// The hold time doubles, up to 8 times, whenever the same broker is demoted again within ten hold times, so a
/// flapping link does not move leaders back and forth.
final class LateLinks {
    /// A new controller judges a fault that began before its term once both ends have reported for this long.
    private static final long SETTLE_MILLIS = 500;

    private static final int HOLD_FACTOR_MAX = 8;
    private static final int RELAPSE_HOLDS = 10;

    private final LinkTimes times;
    private final Map<BrokerId, Report> reports = new TreeMap<>();
    /// The brokers that the demoted one has been unable to call during this demotion.
    private final Set<BrokerId> unreachable = new TreeSet<>();

    /// The demotion in force, or else the last one of this term.
    private Optional<Demotion> last = Optional.empty();

    private boolean inForce;
    /// When the broker of `last` last had a bad link.
    private long badMillis;

    /// @param steadyMillis since when the broker has been in service, and its heartbeats have come without a gap
    private record Report(
            BrokerEpoch epoch, boolean isController, long atMillis, long steadyMillis, List<LinkDelay> delays) {}

    private record Cost(BrokerId broker, boolean isNew, int soleLeaderships, boolean isController, int leaderships) {
        static final Comparator<Cost> ORDER = Comparator.comparing(Cost::isNew)
                .thenComparingInt(Cost::soleLeaderships)
                .thenComparing(Cost::isController)
                .thenComparingInt(Cost::leaderships);
    }

    LateLinks(long sessionMillis) {
        times = new LinkTimes(sessionMillis);
    }

    Optional<Demotion> demotion() {
        return last.filter(_ -> inForce);
    }

    /// @return whether the report has put a former controller's demotion in force
    boolean heard(
            MetadataImage image,
            long nowMillis,
            BrokerId broker,
            BrokerEpoch epoch,
            boolean isController,
            LinkReport report) {
        var before = reports.get(broker);
        long steadyMillis;
        if (!isInService(image, broker, epoch)) {
            steadyMillis = nowMillis;
        } else if (before == null) {
            steadyMillis = nowMillis + SETTLE_MILLIS - times.brokenMillis();
        } else {
            steadyMillis =
                    before.epoch().equals(epoch) && isFresh(before, nowMillis) ? before.steadyMillis() : nowMillis;
        }
        reports.put(broker, new Report(epoch, isController, nowMillis, steadyMillis, report.delays()));
        var inherited = report.demotion()
                .filter(told -> before == null && last.isEmpty() && isInService(image, told.broker(), told.epoch()));
        inherited.ifPresent(told -> demote(told.broker(), told.epoch(), told.holdMillis(), nowMillis));
        return inherited.isPresent();
    }

    void judge(MetadataImage image, long nowMillis) {
        reports.keySet().removeIf(broker -> image.broker(broker).isEmpty());
        var faults = faults(image, nowMillis);
        demotion().ifPresent(current -> {
            if (faults.badPeers(current.broker()) > 0 || !isAlive(image, nowMillis, current.broker())) {
                badMillis = nowMillis;
            }
            inForce = isInService(image, current.broker(), current.epoch())
                    && nowMillis - badMillis < current.holdMillis();
        });
        int explained = demotion().map(held -> faults.badPeers(held.broker())).orElse(0);
        faults.culprits().stream()
                .filter(culprit -> faults.badPeers(culprit) > explained)
                .map(culprit -> cost(image, culprit, nowMillis))
                .min(Cost.ORDER)
                .flatMap(cheapest -> image.broker(cheapest.broker()))
                .ifPresent(broker ->
                        demote(broker.id(), broker.epoch(), nextHoldMillis(broker.id(), nowMillis), nowMillis));
        demotion().ifPresent(current -> unreachable.addAll(faults.brokenFrom(current.broker())));
    }

    private LinkFaults faults(MetadataImage image, long nowMillis) {
        var alive = new TreeMap<>(reports);
        alive.keySet().removeIf(broker -> !isAlive(image, nowMillis, broker));
        var links = new ArrayList<LinkFaults.Link>();
        alive.forEach((from, report) -> {
            for (var delay : report.delays()) {
                var callee = alive.get(delay.to());
                if (callee != null && callee.epoch().equals(delay.epoch()) && !from.equals(delay.to())) {
                    long watchedMillis = report.atMillis() - Math.max(report.steadyMillis(), callee.steadyMillis());
                    links.add(new LinkFaults.Link(
                            from, delay.to(), Math.min(delay.waitMillis(), watchedMillis), delay.usualMillis()));
                }
            }
        });
        return new LinkFaults(times, alive.size(), links);
    }

    private Cost cost(MetadataImage image, BrokerId broker, long nowMillis) {
        var led = image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader().equals(Optional.of(broker)))
                .map(PartitionImage::inSyncReplicas)
                .toList();
        int sole = (int) led.stream().filter(inSync -> inSync.size() == 1).count();
        boolean isController = Objects.requireNonNull(reports.get(broker)).isController();
        return new Cost(broker, recent(broker, nowMillis).isEmpty(), sole, isController, led.size());
    }

    /// Returns the demotion of which another one would be a relapse.
    private Optional<Demotion> recent(BrokerId broker, long nowMillis) {
        return last.filter(former -> former.broker().equals(broker))
                .filter(former -> nowMillis - badMillis < RELAPSE_HOLDS * former.holdMillis());
    }

    private long nextHoldMillis(BrokerId broker, long nowMillis) {
        return recent(broker, nowMillis).map(former -> 2 * former.holdMillis()).orElse(times.holdMillis());
    }

    private void demote(BrokerId broker, BrokerEpoch epoch, long holdMillis, long nowMillis) {
        long bounded = Math.clamp(holdMillis, times.holdMillis(), HOLD_FACTOR_MAX * times.holdMillis());
        last = Optional.of(new Demotion(broker, epoch, bounded));
        inForce = true;
        badMillis = nowMillis;
        unreachable.clear();
    }

    /// Whether the demoted broker's link to this one has been broken during the demotion.
    boolean isUnreachable(BrokerId broker) {
        return unreachable.contains(broker);
    }

    /// Whether the caller's last report has a long wait for the callee.
    boolean isSuspect(BrokerId from, BrokerId to) {
        return Optional.ofNullable(reports.get(from)).stream()
                .flatMap(report -> report.delays().stream())
                .anyMatch(delay -> delay.to().equals(to) && delay.waitMillis() >= times.suspectMillis());
    }

    /// Whether the broker is in service, and has just reported its links.
    boolean isAlive(MetadataImage image, long nowMillis, BrokerId broker) {
        var report = reports.get(broker);
        return report != null && isFresh(report, nowMillis) && isInService(image, broker, report.epoch());
    }

    private boolean isFresh(Report report, long nowMillis) {
        return nowMillis - report.atMillis() < times.freshMillis();
    }

    private static boolean isInService(MetadataImage image, BrokerId id, BrokerEpoch epoch) {
        return image.broker(id)
                .filter(broker -> !broker.fenced() && broker.epoch().equals(epoch))
                .isPresent();
    }

    void deactivate() {
        reports.clear();
        unreachable.clear();
        last = Optional.empty();
        inForce = false;
    }
}
