package io.weirlog.mirror.role;

import io.weirlog.common.Backoff;
import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.rights.Rights;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.SiteRecord;
import io.weirlog.mirror.state.StateConflict;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.config.Units;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// What a demotion and a promotion share: the claim of the role, the steps, and the waits. Not thread-safe.
///
/// A command first writes its random name into the role. Each of its steps begins by reading that name again, and each
/// write fails if anyone has written since. So the newer of two commands goes on, and the older one stops.
///
/// Calls to queues and to the registry have no guard. The older command therefore checks its name before any call once
/// its [#LEASE] is over, and the newer one waits for that. Y5 and Y6 rest on the guards, and need no clock.
final class RoleChange {
    private static final Backoff PAUSES = new Backoff(20, 500);
    private static final Duration FIRST_NOTE = Duration.ofSeconds(1);
    private static final Duration BETWEEN_NOTES = Duration.ofSeconds(10);
    private static final Duration LEASE = Duration.ofMillis(500);

    final Site site;
    final StateLog log;
    final Catalog catalog;
    final Duration timeout;
    final Consumer<String> notes;

    private final String name = UUID.randomUUID().toString();
    private volatile OptionalLong waitBeganNanos = OptionalLong.empty();
    private volatile Optional<MirrorPhase> claimed = Optional.empty();
    private volatile long confirmedNanos = System.nanoTime();
    private volatile boolean isOvertaken;

    /// Looks at the cluster once.
    @FunctionalInterface
    interface Obstacle {
        /// Returns the words that complete "waiting for ...", or empty if the wait is over.
        Optional<String> find() throws RoleChangeFailed;
    }

    @FunctionalInterface
    interface Work {
        void run() throws RoleChangeFailed;
    }

    /// Decides on the state that was just read.
    @FunctionalInterface
    interface Claim {
        /// Returns the role to work in, or empty if nothing is left to do.
        Optional<MirrorRole.Builder> role(MirrorState state) throws RoleChangeFailed;
    }

    /// @param timeout the limit of each wait. Work that makes progress may take longer
    RoleChange(Site given, Duration timeout, Consumer<String> notes) {
        this.site = given.until(() -> isOverdue() || isOvertaken(given));
        this.log = new StateLog(site);
        this.catalog = new Catalog(site, TopicView::isMirrorable);
        this.timeout = timeout;
        this.notes = notes;
    }

    /// Returns the role after the last read or write.
    MirrorRole role() {
        return log.state().role();
    }

    DescribeClusterResponse cluster() {
        return site.call(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
    }

    SiteRecord record() {
        return SiteRecord.read(site, log.state());
    }

    /// Lets the brokers know the role that the state has now.
    private SiteRecord publish() throws RoleChangeFailed {
        var published = new AtomicReference<SiteRecord>();
        require(() -> {
            var record = record();
            published.set(record);
            return record.publish(site) ? Optional.empty() : Optional.of("the cluster's role to stop changing");
        });
        return Objects.requireNonNull(published.get());
    }

    /// Makes the cluster the primary for its clients. No topic may open before this.
    void serve() throws RoleChangeFailed {
        step(() -> write(new Changes(), role -> role.setServes(true)));
        refuseSuperseded(publish());
    }

    static void refuseSuperseded(SiteRecord record) throws RoleChangeFailed {
        if (record.isSuperseded()) {
            throw new RoleChangeFailed(
                    superseded(record)
                            + ". If that site is lost too, run `weirlog mirror demote` and then `weirlog mirror promote --force`");
        }
    }

    static String superseded(SiteRecord record) {
        return "the site at " + record.current().primary() + " has taken over in term "
                + record.current().term()
                + ", so this cluster has closed itself. To make it the standby, use `weirlog mirror failback`";
    }

    void requireRights() throws RoleChangeFailed {
        var missing = Rights.missingToChangeRole(site);
        if (!missing.isEmpty()) {
            throw new RoleChangeFailed(
                    "nothing was changed, because the command needs an administrator's login, such as that of admin.env: "
                            + missing.getFirst());
        }
    }

    /// Creates the state's topic unless the cluster has a role already.
    void createState() throws RoleChangeFailed {
        step(() -> {
            if (log.state().get(Kind.ROLE).isPresent()) {
                return;
            }
            log.create();
            // A client may have created the topic with the defaults, whose retention would delete the role.
            var topic = new Catalog(site, MirrorState.TOPIC::equals).topics().get(MirrorState.TOPIC);
            if (log.read().get(Kind.ROLE).isEmpty()
                    && topic != null
                    && !topic.config(TopicConfigs.CLEANUP_POLICY).equals("compact")) {
                throw new RoleChangeFailed("the mirror needs the name " + MirrorState.TOPIC + ", but the cluster has a"
                        + " topic of its own with it. Save its records, and run `"
                        + ShellCommand.format("weirlog topic delete %s", MirrorState.TOPIC) + "`");
            }
        });
    }

    /// Writes the role that `claim` returns. Unless that continues a standby's promotion, it first discards the
    /// checkpoints of an earlier time as a standby, so that nothing mistakes them for current ones.
    ///
    /// @return false if nothing is left to do
    boolean claim(Claim claim) throws RoleChangeFailed {
        var takesOver = new AtomicBoolean();
        require(() -> {
            var state = log.read();
            // An earlier attempt may have been stored although it has failed.
            if (!state.role().getCommand().equals(name)) {
                claim.role(state).ifPresent(role -> {
                    takesOver.set(unfinished(state.phase()).isPresent());
                    boolean keeps = role.getPhase() == MirrorPhase.MIRROR_PHASE_PROMOTING && role.getWasStandby();
                    log.write((keeps ? new Changes() : state.discardingCheckpoints())
                            .put(Kind.ROLE, role.setCommand(name).build()));
                });
            }
            return Optional.empty();
        });
        claimed = Optional.of(role())
                .filter(role -> role.getCommand().equals(name))
                .map(MirrorRole::getPhase);
        if (claimed.isPresent()) {
            var _ = publish();
        }
        if (takesOver.get()) {
            LockSupport.parkNanos(2 * LEASE.toNanos());
        }
        return claimed.isPresent();
    }

    private boolean isOvertaken(Site given) {
        long nowNanos = System.nanoTime();
        if (claimed.isPresent() && !isOvertaken && nowNanos - confirmedNanos > LEASE.toNanos()) {
            if (new StateLog(given, log.state()).read().role().getCommand().equals(name)) {
                confirmedNanos = nowNanos;
            } else {
                isOvertaken = true;
            }
        }
        return isOvertaken;
    }

    /// Writes the role that ends the command.
    void end(Consumer<MirrorRole.Builder> last) throws RoleChangeFailed {
        var working = claimed.orElseThrow();
        claimed = Optional.empty();
        step(() -> {
            if (log.read().phase() == working) {
                write(new Changes(), last);
            }
            requireName();
        });
        var _ = publish();
    }

    /// Writes the changes and then the role. Call it within a step.
    void write(Changes changes, Consumer<MirrorRole.Builder> progress) throws RoleChangeFailed {
        requireName();
        var role = role().toBuilder();
        progress.accept(role);
        log.write(changes.put(Kind.ROLE, role.build()));
    }

    /// Repeats the work while it fails for a transient reason. The timeout runs from the first failure.
    void step(Work work) throws RoleChangeFailed {
        require(poll(false, () -> {
            work.run();
            return Optional.empty();
        }));
    }

    /// Waits until nothing is in the way, or fails at the timeout.
    void require(Obstacle obstacle) throws RoleChangeFailed {
        require(await(obstacle));
    }

    /// Returns what is still in the way at the timeout.
    Optional<String> await(Obstacle obstacle) throws RoleChangeFailed {
        waitBeganNanos = OptionalLong.of(System.nanoTime());
        try {
            return poll(true, obstacle);
        } finally {
            waitBeganNanos = OptionalLong.empty();
        }
    }

    /// Returns how long the current wait has lasted.
    Duration waited() {
        var began = waitBeganNanos;
        return began.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - began.getAsLong());
    }

    private boolean isOverdue() {
        return waited().compareTo(timeout) > 0;
    }

    private Optional<String> poll(boolean isWait, Obstacle obstacle) throws RoleChangeFailed {
        var found = look(obstacle, "an answer of the cluster");
        long beganNanos = isWait ? waitBeganNanos.orElseThrow() : System.nanoTime();
        var nextNote = FIRST_NOTE;
        for (int pauses = 0; found.isPresent(); pauses++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSES.millis(pauses)));
            var waited = Duration.ofNanos(System.nanoTime() - beganNanos);
            if (waited.compareTo(timeout) > 0) {
                break;
            }
            if (waited.compareTo(nextNote) >= 0) {
                notes.accept("waiting for " + found.get());
                nextNote = waited.plus(BETWEEN_NOTES);
            }
            found = look(obstacle, found.get());
        }
        return found;
    }

    /// @param before the answer if the timeout cuts the look short
    private Optional<String> look(Obstacle obstacle, String before) throws RoleChangeFailed {
        try {
            if (claimed.isPresent()) {
                log.read();
                requireName();
            }
            return obstacle.find();
        } catch (StateConflict _) {
            return Optional.of("another process to stop writing to " + MirrorState.TOPIC);
        } catch (ProblemException e) {
            if (isOvertaken) {
                throw overtaken();
            }
            if (RestoreProblems.isTransient(e.problem())) {
                return Optional.of("an answer of the cluster (" + e.getMessage() + ")");
            }
            if (isOverdue()) {
                return Optional.of(before);
            }
            throw failed(e.problem().getMessage());
        }
    }

    private void require(Optional<String> left) throws RoleChangeFailed {
        if (left.isPresent()) {
            throw failed(timedOut(left.get()));
        }
    }

    String timedOut(String awaited) {
        return "gave up after " + Units.showDuration(timeout) + " of waiting for " + awaited;
    }

    private void requireName() throws RoleChangeFailed {
        if (!role().getCommand().equals(name)) {
            throw overtaken();
        }
    }

    private static RoleChangeFailed overtaken() {
        return new RoleChangeFailed("another `weirlog mirror demote` or `weirlog mirror promote` has taken over."
                + " When it has ended, check the cluster with `weirlog mirror status`");
    }

    /// Adds what to type, which depends on the role that the failure leaves behind.
    RoleChangeFailed failed(String reason) {
        return new RoleChangeFailed(reason
                + unfinished(log.state().phase())
                        .filter(_ -> !role().getRehearsal())
                        .map(advice -> ". Now " + advice)
                        .orElse(""));
    }

    /// Returns what to type in a phase that a command should have left.
    static Optional<String> unfinished(MirrorPhase phase) {
        return switch (phase) {
            case MIRROR_PHASE_DEMOTING ->
                Optional.of("the demotion is unfinished: repeat `weirlog mirror demote`, or undo it with"
                        + " `weirlog mirror promote --force`");
            case MIRROR_PHASE_PROMOTING -> Optional.of("the promotion is unfinished: repeat `weirlog mirror promote`");
            case UNRECOGNIZED -> Optional.of("the cluster has a role of a newer version: use that version's command");
            case MIRROR_PHASE_UNSPECIFIED, MIRROR_PHASE_DEMOTED, MIRROR_PHASE_STANDBY -> Optional.empty();
        };
    }
}
