package io.weirlog.mirror.core;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Makes all decisions of `weirlog mirror run`. It has no clock, thread or connection.
///
/// ```
/// watching ──[Admission] follows, and no other process writes──► claiming ──► [Following]
///     ▲──────────────── another process has written, or a role has changed ──────────┘
/// ```
///
/// The three silent intervals before a takeover only spare two processes the same work. Safety needs no clock: imports
/// have fixed offsets, writes of the state name its end, and all other changes name the topic's mark.
public final class MirrorMachine {
    private static final int SILENT_INTERVALS = 3;

    private final MirrorOptions options;
    private final MirrorProcess process;

    private @Nullable Following following;
    private boolean isBusy;
    private long nextLookMillis = Long.MIN_VALUE;
    private String waitReason = "";
    private MirrorState targetState = MirrorState.EMPTY;
    private long stateChangedMillis;
    private boolean hasSeenTarget;
    private boolean isTargetClosed;
    private boolean isConnected;

    /// @param id differs for each process
    public MirrorMachine(MirrorOptions options, String id) {
        this.options = options;
        this.process = MirrorProcess.newBuilder()
                .setId(id)
                .setIntervalMillis(options.interval().toMillis())
                .build();
    }

    public List<Effect> step(Time now, Event event) {
        var effects = new ArrayList<Effect>();
        switch (event) {
            case Event.Tick _ -> tick(now, effects);
            case Event.Looked(var sites) -> looked(sites.source(), sites.target(), now, effects);
            case Event.LookFailed(var problem, var target) -> {
                isConnected = false;
                target.ifPresent(known -> see(known, now));
                await(problem, now, effects);
            }
            case Event.Claimed claimed -> {
                following = new Following(options, process, claimed);
                waitReason = "";
                effects.add(new Effect.Note("this process copies now"));
            }
            case Event.Refused(var reason) -> effects.add(new Effect.Quit(reason));
            case Event.Lost(var reason) -> leave(reason, now, effects);
            case Event.Surveyed(var survey) -> surveyed(survey, now, effects);
            case Event.SurveyFailed(var problem) -> {
                isConnected = false;
                following().surveyFailed(problem);
            }
            case Event.Written(var failure) -> following().written(failure);
            case Event.Changed changed -> following().changed(changed, now);
            case Event.Stored stored -> {
                targetState = stored.state();
                following().stored(stored, effects);
            }
            case Event.AccessCopied(var report) -> following().accessCopied(report, effects);
            case LaneEvent result -> following().on(result, now, effects);
        }
        return effects;
    }

    private Following following() {
        return Objects.requireNonNull(following);
    }

    private void tick(Time now, List<Effect> effects) {
        if (following != null) {
            following.tick(now, effects);
        } else if (!isBusy && now.millis() >= nextLookMillis) {
            isBusy = true;
            effects.add(new Effect.Look());
        }
    }

    private void looked(ClusterView source, ClusterView target, Time now, List<Effect> effects) {
        isConnected = true;
        see(target, now);
        switch (Admission.of(source, target)) {
            case Admission.Refuse(var reason) -> effects.add(new Effect.Quit(reason));
            case Admission.Wait(var reason) -> await(reason, now, effects);
            case Admission.Follow _ when isAnotherCopying(now) -> await("another process copies", now, effects);
            case Admission.Follow _ -> effects.add(claim(source, target, now));
        }
    }

    private void see(ClusterView target, Time now) {
        if (target.state().end() != targetState.end()) {
            stateChangedMillis = now.millis();
        }
        targetState = target.state();
        isTargetClosed = target.site().isClosed() || target.site().role() == SiteImage.Role.REHEARSING;
        hasSeenTarget = true;
    }

    /// Returns whether all looks at the target have failed, so that its role is unknown.
    public boolean missesTarget() {
        return !hasSeenTarget && !waitReason.isEmpty();
    }

    /// Returns whether the latest look or survey has read both clusters.
    public boolean isConnected() {
        return isConnected;
    }

    private boolean isAnotherCopying(Time now) {
        return targetState.phase() == MirrorPhase.MIRROR_PHASE_STANDBY
                && targetState
                        .get(Kind.PROCESS)
                        .filter(other -> !other.getId().equals(process.getId())
                                && !other.getStopped()
                                && now.millis() - stateChangedMillis < SILENT_INTERVALS * other.getIntervalMillis())
                        .isPresent();
    }

    private Effect claim(ClusterView source, ClusterView target, Time now) {
        var primary = source.site();
        // A pair's term never falls. The primary takes a higher one from its standby.
        long ownTerm =
                target.site().pair().equals(primary.pair()) ? target.site().term() : 0;
        var changes = Admission.follows(target, source)
                ? new Changes()
                : target.state().discardingCheckpoints().removeAll(Kind.OPTIONS, target.state());
        changes.put(
                Kind.PROCESS,
                process.toBuilder().setWrittenMillis(now.wallMillis()).build());
        changes.put(
                Kind.ROLE,
                target.state().role().toBuilder()
                        .setPhase(MirrorPhase.MIRROR_PHASE_STANDBY)
                        .setSourceIdentity(source.identity())
                        .setPair(primary.pair())
                        .setTerm(Math.max(primary.term(), ownTerm))
                        .setPrimary(primary.primary())
                        .build());
        return new Effect.Claim(changes, source.topics().keySet(), !Admission.areRelated(source, target));
    }

    private void surveyed(Survey survey, Time now, List<Effect> effects) {
        isConnected = true;
        if (Admission.of(survey.source(), survey.target()) instanceof Admission.Follow
                && Admission.follows(survey.target(), survey.source())) {
            following().surveyed(survey, now, effects);
        } else {
            leave("one of the clusters has changed its role", now, effects);
        }
    }

    private void leave(String reason, Time now, List<Effect> effects) {
        following = null;
        effects.add(new Effect.Leave());
        await(reason, now, effects);
    }

    private void await(String reason, Time now, List<Effect> effects) {
        isBusy = false;
        nextLookMillis = now.millis() + options.interval().toMillis();
        if (!reason.equals(waitReason)) {
            waitReason = reason;
            effects.add(new Effect.Note("waiting: " + reason));
        }
    }

    /// Returns the write that lets another process take over at once; empty if this one does not copy.
    public Optional<Changes> farewell(Time now) {
        return Optional.ofNullable(following)
                .map(_ -> new Changes()
                        .put(
                                Kind.PROCESS,
                                process.toBuilder()
                                        .setWrittenMillis(now.wallMillis())
                                        .setStopped(true)
                                        .build()));
    }

    public Progress progress() {
        if (following != null) {
            return following.progress();
        }
        boolean isStandby = isTargetClosed;
        return Progress.waiting(
                waitReason, isStandby, isStandby ? Following.recoveryMillis(targetState) : OptionalLong.empty());
    }
}
