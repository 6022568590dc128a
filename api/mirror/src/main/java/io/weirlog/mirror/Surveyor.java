package io.weirlog.mirror;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.core.ClusterView;
import io.weirlog.mirror.core.Event;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.core.Positions;
import io.weirlog.mirror.core.Survey;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.SiteRecord;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeArchiveRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.TopicFate;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Reads both clusters for the machine. Its methods block, and one runs at a time.
final class Surveyor {
    private final MirrorOptions options;
    private final Side source;
    private final Side target;
    private final SkippedTopics skipped;
    private final CommitSurvey commits;

    /// The lower feature level of the two clusters in the last survey; empty before the first.
    private OptionalInt featureLevel = OptionalInt.empty();

    private final class Side {
        final String name;
        /// The client tries its brokers in turn. One address for all of them keeps the log from repeating itself.
        final String address;

        final Site site;
        final StateLog log;
        final Catalog catalog;
        boolean hasArchive;
        SiteRecord record = new SiteRecord(DescribeClusterResponse.getDefaultInstance(), MirrorState.EMPTY);

        Side(String name, Site site, StateLog log) {
            this.name = name;
            this.address = site.services().authority();
            this.site = site;
            this.log = log;
            this.catalog = new Catalog(site, options::copies);
        }

        ClusterView view(boolean withTopics, boolean withExtents) {
            var topics = new TreeMap<String, TopicView>(withTopics ? catalog.topics() : Map.of());
            topics.keySet().removeIf(skipped::isOwn);
            var fates = withExtents ? catalog.fates() : Map.<ByteString, TopicFate>of();
            var extents = withExtents ? catalog.extents(topics.values()) : Map.<String, Extent>of();
            var cluster = site.call(
                    ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
            boolean isRecovering = withExtents && site.hasOpenRecovery();
            record = new SiteRecord(cluster, log.state());
            var traits = new ClusterView.Traits(
                    cluster.getClusterIdentity(),
                    cluster.getFeatureLevel(),
                    isRecovering,
                    hasArchive,
                    record.seenFromOutside());
            return new ClusterView(traits, log.state(), topics, extents, fates);
        }

        void learn(Side other) {
            var _ = ask(() -> record.learn(site, other.record));
        }

        /// Names the cluster in a failure.
        <T> T ask(Supplier<T> calls) {
            try {
                return calls.get();
            } catch (ProblemException e) {
                var place = RestoreProblems.isTransient(e.problem()) ? " at " + address : "";
                throw new ProblemException(e.problem().toBuilder()
                        .setMessage("the " + name + place + ": " + e.problem().getMessage())
                        .build());
            }
        }
    }

    Surveyor(Site source, Site target, StateLog targetLog, MirrorOptions options) {
        this.options = options;
        this.source = new Side("source", source, new StateLog(source));
        this.target = new Side("target", target, targetLog);
        skipped = new SkippedTopics(target, targetLog);
        commits = new CommitSurvey(source, targetLog, () -> DelayedJobs.copyNew(source, targetLog, this::copies));
    }

    CommitSurvey commits() {
        return commits;
    }

    /// Returns whether the topic with this name is copied. Any thread may call it.
    boolean copies(String topic) {
        return options.copies(topic) && !skipped.isOwn(topic);
    }

    Event look() {
        var seen = Optional.<ClusterView>empty();
        try {
            var state = target.ask(target.log::read);
            // The process in the primary's site only waits, and needs no topics.
            boolean withTopics = state.phase() != MirrorPhase.MIRROR_PHASE_UNSPECIFIED;
            var own = target.ask(() -> target.view(withTopics, false));
            if (withTopics) {
                // Another process may have claimed the target meanwhile. Its copies are not the target's own topics.
                own = new ClusterView(
                        own.traits(), target.ask(target.log::read), own.topics(), own.extents(), own.fates());
            }
            seen = Optional.of(own);
            publish();
            var _ = source.ask(source.log::read);
            var other = source.ask(() -> source.view(withTopics, false));
            introduce();
            return new Event.Looked(new Survey.Sites(other, own));
        } catch (ProblemException e) {
            return Session.isDenied(e.problem())
                    ? new Event.Refused(e.problem().getMessage())
                    : new Event.LookFailed(e.problem().getMessage(), seen);
        }
    }

    /// Reads the state again, because this process may have missed a promotion.
    private void publish() {
        if (target.record.lags()) {
            var _ = target.ask(
                    () -> SiteRecord.read(target.site, target.log.state()).publish(target.site));
        }
    }

    /// Tells each site of the other, so that the mirror of either site closes a former primary (Y12).
    private void introduce() {
        target.learn(source);
        source.learn(target);
    }

    /// The order of the calls to the source is the proof of Y3.
    Survey survey(boolean withPositions) {
        long begunMillis = System.currentTimeMillis();
        long begunOffset = target.log.state().end();
        var before = source.ask(source.log::read);
        skipped.openOwn(before);
        var positions = Optional.<Positions>empty();
        var problem = "";
        try {
            if (withPositions) {
                commits.begin(source.catalog, featureLevel.orElse(0));
                positions = Optional.of(commits.complete(Readers.survey(source.site, before), before));
            }
        } catch (ProblemException e) {
            problem = "the positions of the source's readers are not known: "
                    + e.problem().getMessage();
        }
        var original = source.ask(() -> source.view(true, true));
        if (positions.flatMap(Positions::commits).isPresent()) {
            original = commits.withStarts(original);
            problem = commits.lacking(original).orElse("");
        }
        var demotion = demotion(before)
                .filter(id -> demotion(source.ask(source.log::read)).equals(Optional.of(id)));
        boolean needsArchive = concernsArchive(original);
        var copy = target.ask(() -> {
            target.hasArchive = target.hasArchive || (needsArchive && hasArchive(target.site));
            return target.view(true, true);
        });
        if (Feature.MIRRORED_DELETIONS.isIn(copy.traits().featureLevel())) {
            skipped.note(source.catalog.unselected());
        }
        publish();
        introduce();
        int lowerLevel =
                Math.min(original.traits().featureLevel(), copy.traits().featureLevel());
        if (featureLevel.isEmpty()) {
            // No lane may begin without knowing of the copy's open transactions.
            commits.begin(source.catalog, lowerLevel);
        }
        featureLevel = OptionalInt.of(lowerLevel);
        return new Survey(begunMillis, begunOffset, demotion, positions, problem, new Survey.Sites(original, copy));
    }

    private static Optional<String> demotion(MirrorState state) {
        return Optional.of(state.role().getDemotion()).filter(_ -> state.phase() == MirrorPhase.MIRROR_PHASE_DEMOTED);
    }

    /// Returns whether a topic is archived, or has declined that.
    private static boolean concernsArchive(ClusterView cluster) {
        var key = TopicConfigs.REMOTE_STORAGE_ENABLE;
        return cluster.topics().values().stream()
                .anyMatch(topic ->
                        topic.config(key).equals("true") || topic.overridden().contains(key));
    }

    private static boolean hasArchive(Site site) {
        var request = DescribeArchiveRequest.newBuilder().setTopic(MirrorState.TOPIC);
        return !site.call(ClusterServiceGrpc.getDescribeArchiveMethod(), request.build())
                .getFolder()
                .isEmpty();
    }
}
