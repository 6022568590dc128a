package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;
import static io.weirlog.simulation.MirrorTrait.BOTH_DIRECTIONS;
import static io.weirlog.simulation.MirrorTrait.FAILOVER;
import static io.weirlog.simulation.MirrorTrait.FORCED_RETURN;
import static io.weirlog.simulation.MirrorTrait.HASTY_SWITCH;
import static io.weirlog.simulation.MirrorTrait.IDLE_WORKERS;
import static io.weirlog.simulation.MirrorTrait.LIVING_PRIMARY;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_GROUP;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_QUEUE;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_SCHEMAS;
import static io.weirlog.simulation.MirrorTrait.UNDONE_DEMOTION;
import static io.weirlog.simulation.MirrorTrait.WAY_BACK;

import io.weirlog.client.WeirlogClient;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One run of [Subject#MIRROR]: two sites with the real mirror, and an operator who follows the procedures.
///
/// ```
/// setup -> work -> planned switch -> work -> [ planned switch -> work ] -> all work ends
///               \-> failover      -> work -> [ failback       -> work ] -/
/// ```
final class MirrorSim {
    /// Without faults, each step of the operator must end in this time.
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    final VirtualRun run = VirtualRun.running();
    final SimWorld world = run.world;
    final Random random = world.random("mirror");
    final MirrorOracle oracle = new MirrorOracle(this);
    final MirrorQueueOracle queue = new MirrorQueueOracle(this);
    final MirrorFaults faults;
    private final Set<MirrorTrait> traits = MirrorTrait.of(world.seed);
    private final MirrorCommands commands = new MirrorCommands(this);
    private final MirrorSite first;
    private final MirrorSite second;
    private MirrorSite primary;
    private int names;
    private long delayMillisMax = 8_000;

    /// The programs and the person that use the primary.
    private record Users(MirrorClients clients, MirrorAdmin admin) {
        void kill() {
            clients.kill();
            admin.kill();
        }
    }

    MirrorSim() {
        world.say(traits::toString);
        first = site("A");
        second = site("B");
        primary = first;
        faults = new MirrorFaults(this);
    }

    private MirrorSite site(String name) {
        var nodes = List.of(1, 1, 1, 1, 2, 2, 3).get(random.nextInt(7));
        var cluster = new VirtualCluster(nodes, nodes == 3 ? 3 : 1)
                .with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "500")
                .with(StorageKeys.REPLICA_LAG_TIME_MAX_MS, "1000");
        if (has(MIRRORED_SCHEMAS)) {
            cluster.with(NodeKeys.SCHEMAS_PORT, "8081");
        }
        if (has(MirrorTrait.MIRRORED_ARCHIVE)) {
            cluster.withArchive(new FaultyStore()).with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000");
        }
        cluster.sim.isBrisk = true;
        return new MirrorSite(name, cluster, oracle);
    }

    boolean has(MirrorTrait trait) {
        return traits.contains(trait);
    }

    /// Returns the site that has the clients, or has had them last.
    MirrorSite primary() {
        return primary;
    }

    boolean isFirst(MirrorSite site) {
        return site.equals(first);
    }

    MirrorSite other(MirrorSite site) {
        return site.equals(first) ? second : first;
    }

    MirrorSite siteAt(String address) {
        return List.of(first.addresses()).contains(address) ? first : second;
    }

    String newName(String prefix) {
        return prefix + ++names;
    }

    long delayMillisMax() {
        return delayMillisMax;
    }

    VirtualProcess start(String name) {
        return start(name, false, () -> {});
    }

    VirtualProcess start(String name, boolean isMirror, Runnable onCall) {
        return new VirtualProcess(
                run, newName(name + " #"), (host, port) -> new MirrorWire(this, host, port, isMirror, onCall));
    }

    static Site connect(MirrorSite site) {
        return new Site(WeirlogClient.connect(site.addresses()));
    }

    void play() {
        var users = setUp();
        var readers = new StandbyPrograms(this, second);
        work(2_000, 5_000);
        readers.kill();
        if (has(UNDONE_DEMOTION)) {
            demoteAndUndo();
        }
        if (has(MirrorTrait.REHEARSAL)) {
            // A write that a paused broker passes on after the whole promotion is beyond Y13.
            var isEnded = !has(FAILOVER) || faults.mayReorder() || random.nextBoolean();
            new MirrorRehearsal(this, commands, second).play(isEnded);
            if (isEnded) {
                work(0, 1_500);
            }
        }
        if (has(FAILOVER)) {
            failOver(users);
        } else {
            switchOver(users);
        }
        if (has(WAY_BACK)) {
            users = use(!has(IDLE_WORKERS));
            if (has(FAILOVER)) {
                work(200, 1_500);
                failBack();
            }
            faults.runMirrors(primary);
            work(500, 2_500);
            if (has(FORCED_RETURN)) {
                failOver(users);
            } else {
                switchOver(users);
            }
        }
        finish();
    }

    private Users setUp() {
        first.cluster.startAll();
        second.cluster.startAll();
        await(
                () -> "a site does not reach its store",
                () -> !has(MirrorTrait.MIRRORED_ARCHIVE)
                        || Stream.of(first, second)
                                .allMatch(site -> MirrorTopicOracle.image(site)
                                        .archivePrefix()
                                        .isPresent()));
        MirrorClients.topics(this).forEach((name, configs) -> {
            var request = SomeRequests.topicRequest(name, random.nextInt(4) == 0 ? 2 : 1).toBuilder();
            var _ = first.cluster
                    .node(1)
                    .admin()
                    .createTopic(request.putAllConfigs(configs).build());
        });
        if (has(MIRRORED_QUEUE)) {
            var queue = MirrorWorkers.queue();
            await(
                    () -> "no queue is created",
                    () -> first.call(QueueServiceGrpc.getCreateQueueMethod(), queue)
                            .isPresent());
        }
        var users = use(true);
        run.spawn(oracle.work::auditGroup);
        run.sleep(random.nextLong(1_000_000));
        commands.insist(() -> commands.demote(second));
        faults.runMirrors(first);
        if (has(BOTH_DIRECTIONS)) {
            faults.runMirrors(second);
        }
        return users;
    }

    private Users use(boolean withWorkers) {
        return new Users(new MirrorClients(this, primary, withWorkers), new MirrorAdmin(this, primary));
    }

    /// Leaves the faults in force.
    private void work(long millisMin, long millisMax) {
        faults.begin();
        run.sleep(1_000 * random.nextLong(millisMin, millisMax));
    }

    /// The demotion may fail half-way, which the undoing must allow for.
    private void demoteAndUndo() {
        commands.demote(primary);
        run.sleep(random.nextLong(1_500_000));
        commands.insist(() -> commands.promote(primary, true));
        work(0, 1_500);
    }

    private void failOver(Users users) {
        var standby = other(primary);
        if (standby.checkpoint.isEmpty()) {
            faults.calm();
            commands.awaitCheckpoint(standby);
            work(0, 2_000);
        }
        users.kill();
        if (!has(LIVING_PRIMARY)) {
            faults.lose(primary);
        }
        oracle.isForced = true;
        commands.insist(() -> commands.promote(standby, true));
        oracle.work.failedOver(standby, standby.lastCheckpoint);
        oracle.transactions.failedOver(standby);
        queue.failedOver();
        oracle.fork.failedOver();
        world.count("mirror: failover");
        primary = standby;
        faults.promoted();
    }

    private void failBack() {
        faults.calm();
        faults.bringBack(first);
        oracle.roles.awaitClosed(first);
        MirrorAdmin.finishRestore(this, first);
        commands.insist(() -> commands.failBack(first));
        oracle.work.failedBack(first);
        oracle.isForced = false;
    }

    private void switchOver(Users users) {
        var standby = other(primary);
        users.admin().kill();
        settle(standby);
        var sinceMillis = primary.nowMillis();
        if (!has(HASTY_SWITCH)) {
            users.kill();
        }
        var early = has(HASTY_SWITCH) && promoteBeside(standby);
        for (var attempts = 0; !early && !(commands.demote(primary) && commands.promote(standby, false)); attempts++) {
            check(
                    attempts < 4,
                    "liveness: the planned switch to %s keeps failing: %s; %s",
                    standby,
                    commands.lastFailure,
                    faults.describeMirrors());
            faults.calm();
            // A promotion that has begun needs no mirror any more.
            if (standby.isStandby()) {
                settle(standby);
            }
        }
        users.kill();
        faults.calm();
        oracle.switched(standby, sinceMillis, !faults.mayReorder());
        checkGroupKept(standby);
        world.count("mirror: planned switch");
        primary = standby;
        faults.promoted();
    }

    /// Starts `promote` before `demote`. Returns whether both have succeeded.
    private boolean promoteBeside(MirrorSite standby) {
        var promoted = CompletableFuture.supplyAsync(() -> commands.promote(standby, false), run::spawn);
        run.sleep(random.nextLong(2_500_000));
        faults.begin();
        var isDemoted = commands.demote(primary);
        return promoted.join() && isDemoted;
    }

    private void checkGroupKept(MirrorSite standby) {
        if (has(MIRRORED_GROUP) && !has(HASTY_SWITCH) && !faults.mayReorder()) {
            await(
                    () -> "a planned switch has moved the group from " + MirrorWorkers.offsets(primary) + " to "
                            + MirrorWorkers.offsets(standby),
                    () -> MirrorWorkers.offsets(primary)
                            .filter(offsets -> offsets.equals(
                                    MirrorWorkers.offsets(standby).orElse(null)))
                            .isPresent());
        }
    }

    /// Ends the faults, and waits for a checkpoint that lacks nothing. The operator deletes each topic and subject that
    /// has a cause to stop, so that it is copied anew.
    private void settle(MirrorSite standby) {
        faults.calm();
        MirrorAdmin.finishRestore(this, primary);
        var sinceMillis = primary.nowMillis();
        await(
                () -> "liveness: " + standby + " stays at " + standby.checkpoint + " with " + standby.mirrored + ", "
                        + standby.registry + " and the unnoticed forks (Y1) " + oracle.unnoticedForks(standby) + ": "
                        + faults.describeMirrors(),
                () -> {
                    commands.deleteStopped(standby);
                    return standby.checkpoint
                                    .filter(last ->
                                            last.getRecoveryMillis() > sinceMillis && last.getStoppedTopicsCount() == 0)
                                    .isPresent()
                            && standby.registry.getStoppedSubjectsCount() == 0
                            && oracle.unnoticedForks(standby).isEmpty();
                });
    }

    private void finish() {
        delayMillisMax = 1_000;
        var users = use(true);
        work(500, 1_500);
        faults.calm();
        users.admin().kill();
        users.clients().stopWriting();
        await(
                () -> "Y3: " + primary + " never gets the results of " + oracle.work.undone(),
                () -> oracle.work.undone().isEmpty());
        oracle.work.checkSchemaIds(primary);
    }

    /// @param condition may make calls
    void await(Supplier<String> failure, BooleanSupplier condition) {
        var untilMicros = world.nowMicros() + TimeUnit.MICROSECONDS.convert(PATIENCE);
        while (!condition.getAsBoolean()) {
            if (world.nowMicros() > untilMicros) {
                throw new ClusterOracle.Violation(failure.get());
            }
            run.sleep(100_000);
        }
    }
}
