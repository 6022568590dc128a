package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorPhase;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;

/// Proves that a standby has all that its demoted source has (Y6). It changes nothing. Not thread-safe.
///
/// An older checkpoint proves nothing, because the source's demotion may have been undone since. So the reading of the
/// source must have begun after this command did. The offsets of `weirlog-mirror` tell that without a clock.
final class FinalCheckpoint {
    private static final String UNCHANGED =
            ". Nothing was changed. `weirlog mirror promote --force` takes the last checkpoint as it is";

    private final RoleChange change;
    private final long begunOffset;
    private Map<String, TopicView> topics = Map.of();
    private Map<String, Extent> extents = Map.of();

    FinalCheckpoint(RoleChange change) {
        this.change = change;
        this.begunOffset = change.log.state().end();
    }

    /// Waits for the checkpoint, and reads the ends of the copies. It returns at once unless the cluster is a standby.
    void await() throws RoleChangeFailed {
        var left = change.await(() -> {
            var state = change.log.read();
            if (state.phase() != MirrorPhase.MIRROR_PHASE_STANDBY) {
                return Optional.empty();
            }
            refuseDivergence(state);
            return lack(state).or(this::readEnds);
        });
        if (left.isPresent()) {
            throw new RoleChangeFailed(change.timedOut(left.get()) + UNCHANGED);
        }
    }

    private Optional<String> readEnds() {
        var standby = new Standby(change.log.state());
        topics = change.catalog.topics();
        var copies = topics.values().stream().filter(standby::isPromotable).toList();
        extents = change.catalog.extents(copies);
        var silent = copies.stream()
                .map(TopicView::name)
                .filter(name -> !extents.containsKey(name))
                .toList();
        return silent.isEmpty() ? Optional.empty() : Optional.of("the leaders of " + names(silent));
    }

    /// Checks the state that the promotion will replace. It makes no call, because `run` writes every second.
    ///
    /// @return the source's demotion
    String confirm(MirrorState state) throws RoleChangeFailed {
        var standby = new Standby(state);
        var lack = lack(state);
        if (lack.isPresent()) {
            throw new RoleChangeFailed(
                    "the mirror has changed, and the promotion would have to wait for " + lack.get() + UNCHANGED);
        }
        var lost = new ArrayList<>(standby.shortPartitions(topics, extents));
        standby.deletedCopies(topics).forEach(name -> lost.add(name + " (deleted)"));
        if (!lost.isEmpty()) {
            throw new RoleChangeFailed("this cluster lacks records of its last checkpoint: " + names(lost)
                    + ". Let `weirlog mirror run` copy them again, and repeat the command" + UNCHANGED);
        }
        return state.get(Kind.CHECKPOINT).orElseThrow().getSourceDemotion();
    }

    /// Only a person ends a divergence, so a wait would be in vain.
    static void refuseDivergence(MirrorState state) throws RoleChangeFailed {
        var diverged = new Standby(state).stopped();
        diverged.keySet()
                .removeIf(name -> !state.get(Kind.TOPIC, name).orElseThrow().getDiverged());
        if (!diverged.isEmpty()) {
            throw new RoleChangeFailed("the source and its copy differ in " + Marks.describe(diverged) + UNCHANGED);
        }
    }

    private Optional<String> lack(MirrorState state) {
        var standby = new Standby(state);
        var found = state.get(Kind.CHECKPOINT).filter(one -> one.getBegunOffset() > begunOffset);
        if (found.isEmpty()) {
            return Optional.of("a new checkpoint ("
                    + standby.hindrance().orElse("the copy lags, or a transaction is open in the source") + ")");
        }
        var checkpoint = found.get();
        if (checkpoint.getSourceDemotion().isEmpty()) {
            return Optional.of("the source's demotion (run `weirlog mirror demote` there)");
        }
        if (checkpoint.getOpenTopicsCount() > 0) {
            return Optional.of("the source to close " + names(checkpoint.getOpenTopicsList())
                    + " (repeat `weirlog mirror demote` there)");
        }
        var stopped = standby.stopped();
        checkpoint.getStoppedTopicsList().forEach(name -> stopped.putIfAbsent(name, "it was stopped"));
        if (!stopped.isEmpty()) {
            return Optional.of("the copy of " + Marks.describe(stopped));
        }
        var subjects = standby.stoppedSubjects().keySet();
        return subjects.isEmpty()
                ? standby.refusedGroups().map(groups -> "the offsets of " + groups)
                : Optional.of("the stopped subjects " + names(subjects));
    }
}
