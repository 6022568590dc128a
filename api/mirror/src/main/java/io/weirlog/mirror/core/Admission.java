package io.weirlog.mirror.core;

import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.wire.MirrorMark;
import java.util.List;

/// Decides whether the target may follow the source.
///
/// | Target | Source | Result |
/// |---|---|---|
/// | primary, changing its role, rehearsing, or closed by itself | any | wait |
/// | any | standby, or being promoted | wait |
/// | standby of this source | primary or demoted | follow |
/// | demoted, or standby of another | demoted | wait |
/// | demoted, or standby of another | primary | follow, unless its topics are unrelated to the source |
sealed interface Admission {
    record Follow() implements Admission {}

    record Wait(String reason) implements Admission {}

    record Refuse(String reason) implements Admission {}

    static Admission of(ClusterView source, ClusterView target) {
        if (source.identity().equals(target.identity())) {
            return new Refuse("the source and the target are the same cluster");
        }
        for (var cluster : List.of(source, target)) {
            if (cluster.traits().featureLevel() < FeatureRange.FLOOR) {
                return new Refuse("the " + (cluster.identity().equals(source.identity()) ? "source" : "target")
                        + " has feature level " + cluster.traits().featureLevel() + ", and a mirror needs "
                        + FeatureRange.FLOOR + ": run weirlog cluster upgrade there");
            }
        }
        if (target.site().isClosed() && target.state().phase() == MirrorPhase.MIRROR_PHASE_UNSPECIFIED) {
            return new Wait("the target is closed, but was not demoted: run weirlog mirror status there");
        }
        if (target.site().role() == SiteImage.Role.REHEARSING) {
            return new Wait("the target rehearses a failover, until weirlog mirror demote ends that");
        }
        if (!mayFollow(target.state())) {
            return new Wait(
                    target.state().phase() == MirrorPhase.MIRROR_PHASE_UNSPECIFIED
                            ? "the target is a primary, so nothing is written to it. If the direction is right, and it"
                                    + " shall become the standby, run weirlog mirror demote there"
                            : "the target's demotion or promotion has not ended");
        }
        var phase = source.state().phase();
        if (phase == MirrorPhase.MIRROR_PHASE_STANDBY || phase == MirrorPhase.MIRROR_PHASE_PROMOTING) {
            return new Wait("the source is a standby");
        }
        if (follows(target, source)) {
            return new Follow();
        }
        if (source.site().isClosed()) {
            return new Wait("neither cluster is a primary. weirlog mirror promote --force undoes a demotion");
        }
        return target.topics().isEmpty() || areRelated(source, target)
                ? new Follow()
                : new Refuse("the target has topics that are not the source's, such as "
                        + target.topics().firstKey() + ". Delete them, or name them with --skip-topic. If the"
                        + " direction is wrong, weirlog mirror promote --force opens them again");
    }

    static boolean mayFollow(MirrorState state) {
        return state.phase() == MirrorPhase.MIRROR_PHASE_DEMOTED || state.phase() == MirrorPhase.MIRROR_PHASE_STANDBY;
    }

    static boolean follows(ClusterView target, ClusterView source) {
        return target.state().phase() == MirrorPhase.MIRROR_PHASE_STANDBY && hasFollowed(target, source);
    }

    static boolean areRelated(ClusterView source, ClusterView target) {
        return hasFollowed(source, target) || hasFollowed(target, source) || hasCopies(target, source);
    }

    private static boolean hasFollowed(ClusterView standby, ClusterView primary) {
        return standby.state().role().getSourceIdentity().equals(primary.identity());
    }

    /// The marks outlast a state that was deleted, or that a restore has left empty.
    private static boolean hasCopies(ClusterView standby, ClusterView primary) {
        return standby.topics().values().stream()
                .flatMap(topic -> topic.mark().flatMap(MirrorMark::source).stream())
                .anyMatch(source -> source.clusterIdentity().equals(primary.identity()));
    }
}
