package io.weirlog.simulation;

import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.Failback;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.Rehearsal;
import io.weirlog.mirror.role.Remedies;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.SchemaServiceGrpc;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The commands that the operator of a [MirrorSim] types. Those that change a role return whether they have succeeded.
final class MirrorCommands {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int CALLS_BEFORE_KILL_MAX = 50;
    /// A stopped topic must outlast some intervals of the mirror, or no run would show what it holds back.
    private static final long REACTION_MICROS = 3_000_000;

    String lastFailure = "";
    private final MirrorSim sim;
    private boolean isSubjectDeleted;

    private interface Command {
        void run(Site site, Consumer<String> notes) throws RoleChangeFailed;
    }

    private enum Outcome {
        SUCCEEDED,
        FAILED,
        KILLED
    }

    MirrorCommands(MirrorSim sim) {
        this.sim = sim;
    }

    /// Repeats a command. Only the first attempt meets faults.
    void insist(BooleanSupplier command) {
        if (!command.getAsBoolean()) {
            sim.faults.calm();
            sim.await(() -> "liveness: " + lastFailure, command);
        }
    }

    boolean demote(MirrorSite site) {
        return run("demote", site, (calls, notes) -> {
            var demotion = new Demotion(calls, TIMEOUT, site.cluster.stoppedNodes());
            demotion.plan().forEach(notes);
            demotion.run(notes);
        });
    }

    /// Only a failover may leave something behind. [MirrorWorkOracle] judges what the operator then gives up.
    boolean promote(MirrorSite site, boolean isForced) {
        var remedies = new Remedies(Set.of(), isForced && lastFailure.contains("--accept-loss"));
        lastFailure = "";
        return run("promote", site, (calls, notes) -> {
            var promotion = new Promotion(calls, isForced, TIMEOUT, remedies);
            promotion.plan().forEach(notes);
            promotion.run(notes);
        });
    }

    boolean rehearse(MirrorSite site) {
        var remedies = new Remedies(Set.of(), lastFailure.contains("--accept-loss"));
        lastFailure = "";
        return run("rehearse", site, (calls, notes) -> {
            var rehearsal = new Rehearsal(calls, TIMEOUT, remedies);
            rehearsal.plan().forEach(notes);
            rehearsal.run(notes);
        });
    }

    boolean failBack(MirrorSite site) {
        var primary = sim.other(site);
        sim.oracle.fork.failbackBegins(site, sim.oracle.doomed);
        boolean hasEnded = run("failback", site, (calls, notes) -> {
            var failback = new Failback(calls, MirrorSim.connect(primary), TIMEOUT, site.cluster.stoppedNodes());
            failback.plan().forEach(notes);
            failback.run(notes);
        });
        if (hasEnded) {
            sim.oracle.fork.failbackEnded(primary);
            sim.world.count("mirror: failback");
        }
        return hasEnded;
    }

    /// Runs the command again after each kill.
    private boolean run(String name, MirrorSite site, Command command) {
        for (var kills = sim.has(MirrorTrait.COMMAND_KILLS) ? sim.random.nextInt(3) : 0; ; kills--) {
            var calls = kills > 0 ? 1 + sim.random.nextInt(CALLS_BEFORE_KILL_MAX) : Integer.MAX_VALUE;
            var outcome = new Attempt(name + " " + site, calls).run(site, command);
            if (outcome != Outcome.KILLED) {
                return outcome == Outcome.SUCCEEDED;
            }
            sim.faults.tookEffect(MirrorTrait.COMMAND_KILLS);
        }
    }

    /// One process of a command.
    private final class Attempt {
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private final VirtualProcess process;
        private int callsLeft;

        Attempt(String name, int callsBeforeKill) {
            this.callsLeft = callsBeforeKill;
            this.process = sim.start(name, false, this::called);
        }

        private void called() {
            if (--callsLeft == 0) {
                sim.world.after(sim.random.nextLong(1_000), () -> end(Outcome.KILLED));
            }
        }

        private void end(Outcome how) {
            process.kill();
            outcome.complete(how);
        }

        Outcome run(MirrorSite site, Command command) {
            process.spawn(() -> {
                try {
                    command.run(MirrorSim.connect(site), note -> sim.world.say(() -> process + " says: " + note));
                    end(Outcome.SUCCEEDED);
                } catch (RoleChangeFailed e) {
                    lastFailure = process + " fails: " + e.getMessage();
                    sim.world.say(() -> lastFailure);
                    sim.world.count("mirror: command failed");
                    end(Outcome.FAILED);
                }
            });
            return outcome.join();
        }
    }

    static boolean advisesDeletion(MirroredTopic entry) {
        return entry.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED
                && entry.getReason().contains("weirlog topic delete");
    }

    private static boolean isToBeDeleted(WatchedTopic topic) {
        var entry = topic.site.mirrored.get(topic.name);
        return entry != null && advisesDeletion(entry) && entry.getTopicId().equals(Uuids.bytes(topic.id));
    }

    /// Waits for the first checkpoint, which a stopped topic would hold back for ever.
    void awaitCheckpoint(MirrorSite standby) {
        sim.await(() -> "no checkpoint: " + sim.faults.describeMirrors(), () -> {
            deleteStopped(standby);
            return standby.checkpoint.isPresent();
        });
    }

    /// Deletes the topics that have diverged, and the subject that has a conflict. [MirrorOracle] has seen their
    /// causes.
    void deleteStopped(MirrorSite standby) {
        if (standby.living().anyMatch(MirrorCommands::isToBeDeleted)) {
            sim.run.sleep(REACTION_MICROS);
        }
        if (standby.mirrored.values().stream()
                .anyMatch(entry -> entry.getReason().contains("weirlog mirror failback"))) {
            var _ = failBack(standby);
        }
        for (var topic : standby.living().toList()) {
            if (isToBeDeleted(topic)) {
                sim.world.count("mirror: stopped topic deleted");
                MirrorAdmin.delete(sim, topic);
            }
        }
        for (var subject : standby.registry.getStoppedSubjectsMap().keySet()) {
            ClusterOracle.check(
                    sim.has(MirrorTrait.FAILOVER) && subject.equals(MirrorClients.SHARED_SUBJECT),
                    "a subject is stopped without a cause: %s",
                    standby.registry);
            if (!isSubjectDeleted) {
                sim.world.count("mirror: stopped subject deleted");
                sim.oracle.work.deletesSubject(standby);
                var request =
                        DeleteSchemasRequest.newBuilder().setSubject(subject).setWholeSubject(true);
                standby.call(SchemaServiceGrpc.getDeleteSchemasMethod(), request.build());
                isSubjectDeleted = standby.call(
                                SchemaServiceGrpc.getDeleteSchemasMethod(),
                                request.setPermanent(true).build())
                        .isPresent();
            }
        }
    }
}
