package io.weirlog.mirror.core;

import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// Compares a topic of the source with the target's topic of the same name.
///
/// | Source | Target | Verdict |
/// |---|---|---|
/// | none | closed by the mirror | orphan |
/// | being restored or migrated | none | ignore |
/// | any other | none | create |
/// | any | its copy | adjust, or follow |
/// | created again, or restored | the copy of the deleted one, unless [RemovalRules] keeps it | replace |
/// | promoted from it | demoted, not beyond the fork, with all its records and no more partitions | reverse |
/// | any | any other | stop |
record TopicRules(ClusterView source, ClusterView target, FollowedConfigs configs, OptionalInt replicas) {
    private static final int EXAMPLES_MAX = 20;

    Verdict decide(String name) {
        var original = source.topic(name);
        var copy = target.topic(name);
        if (original.isEmpty()) {
            return copy.filter(TopicRules::isClosedByMirror)
                    .<Verdict>map(own -> new Verdict.Orphan(
                            new RemovalRules(source, target).deletion(own).isPresent()))
                    .orElseGet(Verdict.Ignore::new);
        }
        if (copy.isEmpty()) {
            boolean isFilling = original.get().isClosed() && !original.get().isMarked(MirrorMark.State.DEMOTED);
            return isFilling ? new Verdict.Ignore() : create(original.get());
        }
        return decide(original.get(), copy.get());
    }

    private Verdict decide(TopicView original, TopicView copy) {
        if (!isClosedByMirror(copy)) {
            return stop(copy, "this cluster has an open topic of its own with this name");
        }
        var removals = new RemovalRules(source, target);
        var deletion = removals.deletion(copy);
        if (deletion.isPresent() && !removals.original(copy).equals(Optional.of(original.id()))) {
            return new Verdict.Replace(deletion.get());
        }
        if (!copy.isMarked(MirrorMark.State.COPY)) {
            return reverse(original, copy);
        }
        if (!copy.mark().flatMap(MirrorMark::source).equals(mark(original, 0).source())) {
            return stop(copy, "the source's topic has another id, and the source may have lost the former one");
        }
        if (copy.partitions() > original.partitions()) {
            return stop(
                    copy, "the copy has " + copy.partitions() + " partitions, and the source " + original.partitions());
        }
        if (copy.partitions() < original.partitions()) {
            return new Verdict.Adjust(new Change.Grow(CreatePartitionsRequest.newBuilder()
                    .setName(copy.name())
                    .setPartitions(original.partitions())
                    .setIfMirror(copy.config(MirrorMark.CONFIG))
                    .build()));
        }
        var changes = configs.changes(withoutOptions(original), copy);
        return changes.isEmpty() ? new Verdict.Follow() : new Verdict.Adjust(alter(copy, changes));
    }

    /// Takes back the values that the source's own mirror has given to a topic while that was a copy (Y15).
    TopicView withoutOptions(TopicView original) {
        return source.state()
                .get(Kind.OPTIONS, original.name())
                .map(entry -> FollowedConfigs.withoutOptions(original, entry))
                .orElse(original);
    }

    private Verdict create(TopicView original) {
        boolean awaitsCompaction = source.fate(original.id()).getAwaitsCompaction();
        var request = CreateTopicRequest.newBuilder()
                .setName(original.name())
                .setPartitions(original.partitions())
                .setLenientConfigs(true)
                .putAllConfigs(configs.ofNewCopy(withoutOptions(original), awaitsCompaction))
                .putConfigs(TopicConfigs.IMPORTING, "true")
                .putConfigs(MirrorMark.CONFIG, mark(original, 0).text());
        replicas.ifPresent(request::setReplicationFactor);
        return new Verdict.Create(new Change.Create(request.build()));
    }

    private Verdict reverse(TopicView original, TopicView own) {
        var fork = Forks.shared(source.state(), original, target.state(), own);
        if (fork.isEmpty()) {
            return awaitFailback(own, "the source's topic is not a copy of this cluster's");
        }
        var extent = target.extent(own.name());
        if (extent.isEmpty()) {
            return new Verdict.Await();
        }
        var tail = beyond(fork.get(), extent.get());
        if (!tail.isEmpty()) {
            return awaitFailback(own, "only this cluster has the offsets " + some(tail));
        }
        if (canFailBack()
                && source.state()
                        .get(Kind.HANDOVER, own.name())
                        .filter(one -> !one.getDone())
                        .isPresent()) {
            return awaitFailback(own, "both clusters have delayed jobs of this topic, or a failback is unfinished");
        }
        return own.partitions() > original.partitions()
                ? stopWider(original, own)
                : reverseIfWhole(original, own, extent.get(), fork.get());
    }

    private boolean canFailBack() {
        return Feature.FAILOVER_GAPS.isIn(
                Math.min(source.traits().featureLevel(), target.traits().featureLevel()));
    }

    private Verdict awaitFailback(TopicView own, String cause) {
        return canFailBack()
                ? new Verdict.Stop(cause + ". Run `weirlog mirror failback` in this cluster")
                : stop(own, cause);
    }

    /// The added partitions are empty, but no topic can shrink. The topic stays demoted until the source has grown.
    private Verdict stopWider(TopicView original, TopicView own) {
        return awaitFailback(
                own,
                "this cluster's topic has " + own.partitions() + " partitions, and the source's "
                        + original.partitions()
                        + ". It follows once the source's has as many. Otherwise it must be copied again");
    }

    /// After a forced promotion, this cluster may have deleted inputs whose results the source never got. The source's
    /// readers may still need them, so a copy without them would skip their work (Y3).
    private Verdict reverseIfWhole(TopicView original, TopicView own, Extent extent, MirrorEnds fork) {
        var theirs = source.extent(own.name());
        boolean isHandedOver = isHandedOver(own);
        if (!isHandedOver && theirs.isEmpty()) {
            return new Verdict.Await();
        }
        var starts = isHandedOver ? List.<Long>of() : theirs.orElseThrow().starts();
        var deleted = IntStream.range(0, Math.min(starts.size(), own.partitions()))
                .filter(one -> starts.get(one) < extent.starts().get(one))
                .mapToObj(one -> starts.get(one) + " to " + (extent.starts().get(one) - 1) + " of partition " + one)
                .toList();
        if (!deleted.isEmpty()) {
            return awaitFailback(own, "only this cluster has deleted the offsets " + some(deleted));
        }
        var mark = mark(original, own.generation()).text();
        return new Verdict.Reverse(alter(own, Map.of(MirrorMark.CONFIG, mark)), fork.getMillis(), isHandedOver);
    }

    static List<String> beyond(MirrorEnds fork, Extent own) {
        var ranges = new ArrayList<String>();
        for (int partition = 0; partition < own.ends().size(); partition++) {
            long common = Forks.offset(fork, partition);
            long end = own.ends().get(partition);
            if (end > common) {
                ranges.add(common + " to " + (end - 1) + " of partition " + partition);
            }
        }
        return ranges;
    }

    /// Returns whether the source has taken all of this topic's delayed jobs at its promotion.
    private boolean isHandedOver(TopicView own) {
        var demotion = target.state().role().getDemotion();
        return !demotion.isEmpty()
                && source.state().role().getSourceDemotion().equals(demotion)
                && source.state()
                        .get(Kind.TOPIC, own.name())
                        .filter(copied -> copied.getSourceTopicId().equals(own.id())
                                && copied.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                        .isPresent();
    }

    private MirrorMark mark(TopicView original, int generation) {
        return MirrorMark.copy(
                generation,
                new MirrorMark.Source(
                        source.identity(), Uuids.uuid(original.id()).orElseThrow()),
                Integer.toHexString(target.state().role().getDemotion().hashCode()));
    }

    private static Change.Alter alter(TopicView copy, Map<String, String> configs) {
        return new Change.Alter(AlterTopicRequest.newBuilder()
                .setName(copy.name())
                .putAllSetConfigs(configs)
                .setLenientConfigs(true)
                .setIfMirror(copy.config(MirrorMark.CONFIG))
                .build());
    }

    private static boolean isClosedByMirror(TopicView topic) {
        return topic.isClosed() && topic.mark().isPresent();
    }

    private static Verdict stop(TopicView copy, String cause) {
        return new Verdict.Stop(withRemedy(copy.name(), cause));
    }

    static String withRemedy(String topic, String cause) {
        return cause + ". Save the records that you need, and then run in this cluster: "
                + ShellCommand.format("weirlog topic delete %s", topic);
    }

    private static String some(List<String> items) {
        return String.join(", ", items.subList(0, Math.min(items.size(), EXAMPLES_MAX)))
                + (items.size() > EXAMPLES_MAX ? ", and more in " + (items.size() - EXAMPLES_MAX) + " others" : "");
    }
}
