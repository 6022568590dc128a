package io.weirlog.simulation;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.DiskDelay;
import io.weirlog.metadata.controller.FullLeaders;
import io.weirlog.metadata.controller.LateReplicas;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// The active controller: the product's judgement of the brokers, by their heartbeats.
final class SimController {
    private static final long TICK_MICROS = 50_000;
    private static final long BROKEN_STREAM_GRACE_MILLIS = 300;
    private static final long EAGER_MILLIS = 50;
    /// The simulated controllers run on nodes of their own.
    private static final BrokerId NO_BROKER = new BrokerId(1_000);
    private static final int LIVES_MAX = 1_000_000;

    SimControllerTasks tasks;
    private final ClusterSim cluster;
    private final BrokerLiveness liveness;
    private final LateReplicas late;
    private final FullLeaders full;
    private boolean active;
    private long term;
    private long ledAtMillis;

    SimController(ClusterSim cluster) {
        this.cluster = cluster;
        this.liveness = new BrokerLiveness(
                new BrokerLiveness.Times(cluster.plan.sessionMillis(), BROKEN_STREAM_GRACE_MILLIS, EAGER_MILLIS));
        this.late = new LateReplicas(cluster.plan.sessionMillis());
        this.full = new FullLeaders(late);
        this.tasks = new SimControllerTasks(cluster, this::role);
    }

    private QuorumRole role() {
        return active ? new QuorumRole.Active(term) : new QuorumRole.Searching();
    }

    /// A new process takes over after some time, and knows only the metadata.
    void replaceIn(long micros) {
        changesFor(micros);
        tasks.end();
        tasks = new SimControllerTasks(cluster, this::role);
    }

    void start() {
        followRole();
        step(new Event.Tick(nowMillis()));
        if (active) {
            judgeLinks();
            tasks.elector().ifPresent(elector -> tasks.after(0, elector::tick));
        }
        cluster.world.after(TICK_MICROS, this::start);
    }

    /// Another controller becomes the active one, which takes so long.
    void changesFor(long micros) {
        cluster.metadata.awayFor(micros);
        followRole();
    }

    private void followRole() {
        boolean leads = !cluster.metadata.isAway();
        if (leads != active) {
            active = leads;
            term++;
            late.deactivate();
            full.deactivate();
            var former = new FormerLeader(NO_BROKER, nowMillis() - ledAtMillis, false);
            step(leads ? new Event.Activated(nowMillis(), Optional.of(former)) : new Event.Deactivated());
        }
        if (leads) {
            ledAtMillis = nowMillis();
        }
    }

    void heard(SimLife life, BrokerEpoch epoch, long appliedIndex) {
        tasks.enter(() -> tasks.histories.heartbeat(
                life.identity(),
                () -> admitted(life, epoch, appliedIndex),
                () -> cluster.world.after(0, () -> restart(stream(life)))));
    }

    private void admitted(SimLife life, BrokerEpoch epoch, long appliedIndex) {
        tasks.elector().ifPresent(elector -> elector.heard(life.id()));
        step(new Event.Heard(
                stream(life),
                nowMillis(),
                life.id(),
                epoch,
                life.incarnation(),
                appliedIndex,
                BrokerLiveness.Wish.SERVE));
        life.hangs().late().ifPresent(disks -> {
            var links = disks.links();
            links.ifPresent(report -> late.heardLinks(image(), nowMillis(), life.id(), epoch, false, report));
            judgeDisks(
                    life,
                    epoch,
                    disks.slowDirectories(),
                    links.filter(report -> !report.demotions().isEmpty()).isPresent());
            full.heard(image(), nowMillis(), life.id(), disks.scarceDirectories())
                    .ifPresent(handover -> {
                        cluster.world.count("full leader asked to hand over");
                        cluster.metadata.propose(
                                handover.command(cluster.metadata.newRequest()), _ -> full.proposalEnded(life.id()));
                    });
        });
    }

    private void judgeDisks(SimLife life, BrokerEpoch epoch, List<DiskDelay> disks, boolean knowsDemotion) {
        var leaving = late.heard(image(), nowMillis(), life.id(), epoch, disks);
        tellBarred(node -> node.number() == life.number() || !leaving.isEmpty(), knowsDemotion);
        if (!leaving.isEmpty()) {
            cluster.world.count("replicas on a late disk asked to leave");
            cluster.metadata.propose(
                    new MetadataCommand.AlterIsr(cluster.metadata.newRequest(), life.id(), epoch, leaving),
                    _ -> late.proposalEnded(life.id()));
        }
    }

    private void judgeLinks() {
        var before = late.demotions();
        var relief = late.tick(image(), nowMillis());
        var now = late.demotions();
        boolean changed = !now.equals(before);
        if (changed) {
            cluster.world.count(before.containsAll(now) ? "demotion ended" : "broker demoted");
            if (now.size() > 1) {
                cluster.world.count("several brokers demoted");
            }
            cluster.world.say(() -> "demoted: " + now);
        }
        if (changed || relief.isPresent()) {
            tellBarred(_ -> true, true);
        }
        relief.ifPresent(found -> {
            var commands = found.commands(cluster.metadata::newRequest);
            var open = new AtomicInteger(commands.size());
            commands.forEach(command -> cluster.metadata.propose(command, _ -> {
                if (open.decrementAndGet() == 0) {
                    late.reliefEnded();
                }
            }));
        });
    }

    private void tellBarred(Predicate<SimNode> whom, boolean evenIfEmpty) {
        var demotions = late.demotions();
        cluster.nodes().stream()
                .filter(node -> whom.test(node) && cluster.network.reachesController(node.number()))
                .flatMap(node -> node.life().stream())
                .forEach(told -> {
                    var barred = late.barred(told.id(), nowMillis());
                    if (evenIfEmpty || !barred.isEmpty() || !demotions.isEmpty()) {
                        told.after(
                                200,
                                () -> told.hangs().late().ifPresent(own -> {
                                    own.bar(barred);
                                    own.demote(demotions);
                                }));
                    }
                });
    }

    /// Returns 0 if no broker is demoted.
    long longestHoldMillis() {
        return late.demotions().stream()
                .mapToLong(demotion -> demotion.holdMillis())
                .max()
                .orElse(0);
    }

    boolean hasDemotion() {
        return !late.demotions().isEmpty();
    }

    /// A broken connection is noticed before a session ends.
    void gone(SimLife life) {
        step(new Event.StreamBroken(stream(life), nowMillis()));
    }

    /// Whether a life must not be registered yet, because the one before it may still be in service.
    boolean keepsOut(SimLife life) {
        return liveness.registrationBarrier(image(), life.id(), life.incarnation(), nowMillis())
                .isPresent();
    }

    private static long stream(SimLife life) {
        return (long) life.number() * LIVES_MAX + life.incarnation().getLeastSignificantBits();
    }

    private void step(Event event) {
        for (var effect : liveness.step(image(), event)) {
            switch (effect) {
                case Effect.Answer _ -> {} // Brokers look into the metadata.
                case Effect.HandOver() -> {} // The swarm registers no controllers, so there is no successor.
                case Effect.EndLife(var stream, var _) -> cluster.world.after(0, () -> restart(stream));
                case Effect.Propose propose
                when tasks.elector().filter(elector -> elector.defers(propose)).isPresent() ->
                    step(new Event.ProposalEnded(propose.broker()));
                case Effect.Propose propose -> propose(command(propose), List.of(propose.broker()));
                case Effect.FenceTogether(var lives) -> {
                    cluster.world.count(lives.size() == 1 ? "broker fenced" : "brokers fenced together");
                    propose(
                            new MetadataCommand.FenceBrokers(cluster.metadata.newRequest(), lives),
                            lives.stream().map(MetadataCommand.BrokerLife::id).toList());
                }
            }
        }
    }

    /// The broker follows a lost history, or a late command has registered another life. The process stops, and its
    /// supervisor starts it again.
    private void restart(long stream) {
        var node = cluster.node((int) (stream / LIVES_MAX));
        if (node.life().filter(life -> stream(life) == stream).isPresent()) {
            cluster.world.count("broker told to stop");
            node.kill();
        }
    }

    private MetadataCommand command(Effect.Propose effect) {
        var request = cluster.metadata.newRequest();
        return switch (effect.step()) {
            case FENCE -> new MetadataCommand.FenceBroker(request, effect.broker(), effect.epoch());
            case UNFENCE -> new MetadataCommand.UnfenceBroker(request, effect.broker(), effect.epoch());
            case DRAIN -> new MetadataCommand.DrainBroker(request, effect.broker(), effect.epoch());
        };
    }

    private void propose(MetadataCommand command, List<BrokerId> brokers) {
        cluster.metadata.propose(command, _ -> brokers.forEach(broker -> step(new Event.ProposalEnded(broker))));
    }

    private MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    private long nowMillis() {
        return cluster.world.nowMillis();
    }
}
