package io.weirlog.simulation;

import static io.weirlog.simulation.MirrorTrait.LATE_CALLS;
import static io.weirlog.simulation.MirrorTrait.LOST_ANSWERS;
import static io.weirlog.simulation.MirrorTrait.MIRROR_KILLS;
import static io.weirlog.simulation.MirrorTrait.MIRROR_PAUSES;
import static io.weirlog.simulation.MirrorTrait.SITE_KILLS;
import static io.weirlog.simulation.MirrorTrait.SITE_LINKS;
import static io.weirlog.simulation.MirrorTrait.SITE_LOSSES;
import static io.weirlog.simulation.MirrorTrait.SITE_PAUSES;
import static io.weirlog.simulation.MirrorTrait.SITE_POWER_CUTS;
import static io.weirlog.simulation.MirrorTrait.SLOW_STREAMS;
import static io.weirlog.simulation.MirrorTrait.TWO_MIRRORS;

import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the mirrors of a [MirrorSim], and harms them, their connections and the nodes of both sites.
final class MirrorFaults {
    private static final List<MirrorTrait> STRIKES = List.of(
            MIRROR_KILLS,
            MIRROR_PAUSES,
            SLOW_STREAMS,
            SITE_KILLS,
            SITE_POWER_CUTS,
            SITE_PAUSES,
            SITE_LINKS,
            SITE_LOSSES);
    private static final int HELD_MAX = 30;

    private final MirrorSim sim;
    private final Random random;
    private final MirrorLosses losses;
    private final Duration interval;
    private final long distanceMicros;
    private final List<MirrorProcess> mirrors = new ArrayList<>();
    /// The repairs of the faults in force.
    private final Set<Runnable> repairs = new LinkedHashSet<>();
    /// The late calls and paused mirrors that wait for the next promotion.
    private final List<Runnable> held = new ArrayList<>();

    private final Set<MirrorSite> lost = new HashSet<>();
    private boolean isCalm = true;
    private long slowMicros;

    /// One place at which `weirlog mirror run` is kept running.
    private final class MirrorProcess {
        final MirrorSite from;
        VirtualProcess process;
        Optional<Mirror> mirror = Optional.empty();

        MirrorProcess(MirrorSite from) {
            this.from = from;
            this.process = launch();
        }

        private VirtualProcess launch() {
            var started = sim.start("mirror from " + from, true, () -> {});
            var given = sim.has(MirrorTrait.MIRROR_OPTIONS) && sim.isFirst(from)
                    ? MirrorTopicOracle.GIVEN
                    : Map.<String, String>of();
            started.spawn(() -> {
                var running = new Mirror(
                        MirrorSim.connect(from),
                        MirrorSim.connect(sim.other(from)),
                        new MirrorOptions(_ -> false, OptionalInt.empty(), given, interval),
                        note -> sim.world.say(() -> started + " says: " + note));
                mirror = Optional.of(running);
                var _ = running.refusal()
                        .thenAccept(reason -> ClusterOracle.check(false, "%s refuses: %s", started, reason));
            });
            return started;
        }

        void restart() {
            if (process.isKilled()) {
                process = launch();
            }
        }
    }

    MirrorFaults(MirrorSim sim) {
        this.sim = sim;
        this.random = sim.world.random("mirror faults");
        this.losses = new MirrorLosses(sim, random);
        this.interval = Duration.ofMillis(random.nextLong(400, 1_000));
        this.distanceMicros = random.nextBoolean() ? 0 : random.nextLong(20_000);
        var strikes = STRIKES.stream().filter(sim::has).toList();
        var pauseMicrosMax = random.nextLong(600_000, 2_500_000);
        if (!strikes.isEmpty()) {
            strikeLater(strikes, pauseMicrosMax);
        }
    }

    /// Starts the mirrors of one direction, unless they run.
    void runMirrors(MirrorSite from) {
        if (mirrors.stream().noneMatch(one -> one.from.equals(from))) {
            mirrors.add(new MirrorProcess(from));
            if (sim.has(TWO_MIRRORS)) {
                mirrors.add(new MirrorProcess(from));
            }
        }
    }

    String describeMirrors() {
        return mirrors.stream()
                .map(one -> one.process + ": " + one.mirror.map(Mirror::progress))
                .collect(Collectors.joining("; "));
    }

    boolean isCalm() {
        return isCalm;
    }

    void begin() {
        isCalm = false;
    }

    /// Ends all faults, except those that wait for a promotion and the loss of a site.
    void calm() {
        sim.world.say(() -> "calm");
        isCalm = true;
        List.copyOf(repairs).forEach(repair -> sim.world.after(0, () -> repair(repair)));
    }

    /// Lets the late calls arrive, and the paused mirrors go on.
    void promoted() {
        held.forEach(release -> sim.world.after(random.nextLong(300_000), release));
        held.clear();
    }

    /// Whether a mirror's call can take effect after a later one.
    boolean mayReorder() {
        return Stream.of(LATE_CALLS, MIRROR_PAUSES, SITE_PAUSES, SITE_LINKS, SITE_LOSSES)
                .anyMatch(sim::has);
    }

    void lose(MirrorSite site) {
        lost.add(site);
        sim.world.after(0, () -> site.nodes().forEach(node -> end(node, true)));
    }

    void bringBack(MirrorSite site) {
        lost.remove(site);
        sim.world.after(0, () -> site.nodes().forEach(node -> restart(site, node)));
    }

    long latencyMicros(MirrorSite site, boolean carriesRecords) {
        return (site.equals(sim.primary()) ? distanceMicros : 0) + (carriesRecords ? slowMicros : 0);
    }

    boolean losesAnswer() {
        return !isCalm && sim.has(LOST_ANSWERS) && random.nextInt(30) == 0 && tookEffect(LOST_ANSWERS);
    }

    /// Returns whether the request is held back. It then arrives after some intervals, or after the next promotion.
    boolean holdsBack(Runnable delivery) {
        if (isCalm || !sim.has(LATE_CALLS) || held.size() >= HELD_MAX || random.nextInt(5) > 0) {
            return false;
        }
        Runnable arrival = () -> sim.run.spawn(delivery);
        if (random.nextBoolean()) {
            held.add(arrival);
        } else {
            sim.world.after(random.nextLong(4_000_000), arrival);
        }
        return tookEffect(LATE_CALLS);
    }

    boolean tookEffect(MirrorTrait fault) {
        sim.world.count("mirror fault: " + fault);
        return true;
    }

    private void strikeLater(List<MirrorTrait> strikes, long pauseMicrosMax) {
        sim.world.after(random.nextLong(pauseMicrosMax), () -> {
            strikeLater(strikes, pauseMicrosMax);
            if (!isCalm) {
                strike(strikes.get(random.nextInt(strikes.size())));
            }
        });
    }

    private void strike(MirrorTrait fault) {
        var site = random.nextBoolean() ? sim.primary() : sim.other(sim.primary());
        var node = site.cluster.sim.anyNode(random);
        sim.world.say(() -> "fault " + fault + ", perhaps of " + node + " in " + site);
        tookEffect(fault);
        switch (fault) {
            case MIRROR_KILLS -> activeMirror().ifPresent(this::kill);
            case MIRROR_PAUSES -> activeMirror().ifPresent(this::pause);
            case SLOW_STREAMS -> {
                slowMicros = random.nextLong(100_000, 1_000_000);
                repairLater(() -> slowMicros = 0);
            }
            case SITE_KILLS -> takeDown(site, List.of(node), false);
            case SITE_POWER_CUTS -> takeDown(site, random.nextBoolean() ? site.nodes() : List.of(node), true);
            case SITE_PAUSES -> {
                node.pause();
                repairLater(node::resume);
            }
            case SITE_LINKS -> cutOff(site, node);
            case SITE_LOSSES -> losses.strike(random.nextInt(4) == 0 ? site : sim.primary());
            default -> throw new IllegalArgumentException(fault + " is no strike");
        }
    }

    private Optional<MirrorProcess> activeMirror() {
        var running = mirrors.stream()
                .filter(one -> one.from.equals(sim.primary()) && !one.process.isKilled())
                .toList();
        return running.isEmpty() ? Optional.empty() : Optional.of(running.get(random.nextInt(running.size())));
    }

    private void kill(MirrorProcess place) {
        place.process.kill();
        repairLater(place::restart);
    }

    /// Some mirrors are replaced, and wake up only after the next promotion.
    private void pause(MirrorProcess place) {
        var paused = place.process;
        paused.pause();
        if (random.nextInt(3) > 0) {
            repairLater(paused::resume);
            return;
        }
        place.process = place.launch();
        held.add(() -> {
            paused.resume();
            sim.world.after(2_000_000, paused::kill);
        });
    }

    void takeDown(MirrorSite site, List<SimNode> nodes, boolean losesPower) {
        for (var node : nodes) {
            if (node.isRunning()) {
                end(node, losesPower);
                repairLater(() -> restart(site, node));
            }
        }
    }

    private static void end(SimNode node, boolean losesPower) {
        node.stayAway(true);
        if (losesPower) {
            node.crash();
        } else {
            node.kill();
        }
    }

    private void restart(MirrorSite site, SimNode node) {
        if (!node.isRunning() && !lost.contains(site)) {
            node.start();
        }
    }

    private void cutOff(MirrorSite site, SimNode node) {
        var network = site.cluster.sim.network;
        for (var other : site.nodes()) {
            if (!other.equals(node)) {
                network.silenceBoth(node.number(), other.number(), true);
                repairLater(() -> network.silenceBoth(node.number(), other.number(), false));
            }
        }
    }

    private void repairLater(Runnable repair) {
        repairs.add(repair);
        sim.world.after(random.nextLong(100_000, random.nextInt(3) == 0 ? 5_000_000 : 1_500_000), () -> repair(repair));
    }

    private void repair(Runnable repair) {
        if (repairs.remove(repair)) {
            repair.run();
        }
    }
}
