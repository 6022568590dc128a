package io.weirlog.mirror;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Keeps a topic that one site's mirror skips in its own site (Y15). That mirror notes the topic. After a switch, the
/// other mirror leaves its name alone, and opens it again, because a demotion closes all topics. Its methods block.
final class SkippedTopics {
    private final Site target;
    private final StateLog log;

    private Map<String, MirrorEnds> skippedBySource = Map.of();
    private Catalog catalog;
    private volatile Set<String> own = Set.of();

    SkippedTopics(Site target, StateLog log) {
        this.target = target;
        this.log = log;
        this.catalog = new Catalog(target, _ -> false);
    }

    /// Returns whether the target has a topic with this name that the source has never copied. Any thread may call it.
    boolean isOwn(String name) {
        return own.contains(name);
    }

    /// @param unselected the ids of the source's topics that this process leaves out, by their names
    void note(Map<String, ByteString> unselected) {
        var entries = Maps.transformValues(
                Maps.filterKeys(unselected, TopicView::isMirrorable),
                id -> MirrorEnds.newBuilder().setSourceTopicId(id).build());
        log.update(state -> new Changes().replaceAll(Kind.SKIPPED, entries, state));
    }

    /// Finds the target's own topics, and opens those that are closed.
    void openOwn(MirrorState sourceState) {
        Map<String, MirrorEnds> skipped = sourceState.all(Kind.SKIPPED);
        if (!skipped.equals(skippedBySource)) {
            skippedBySource = skipped;
            catalog = new Catalog(target, skipped::containsKey);
        }
        var names = new TreeSet<String>();
        for (var topic :
                skipped.isEmpty() ? Set.<TopicView>of() : catalog.topics().values()) {
            var entry = skipped.getOrDefault(topic.name(), MirrorEnds.getDefaultInstance());
            if (entry.getSourceTopicId().equals(topic.id()) && !topic.isMarked(MirrorMark.State.COPY)) {
                names.add(topic.name());
                if (topic.isMarked(MirrorMark.State.DEMOTED)) {
                    open(topic);
                }
            }
        }
        own = names;
    }

    private void open(TopicView topic) {
        var request = AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .setIfMirror(topic.config(MirrorMark.CONFIG))
                .putSetConfigs(
                        MirrorMark.CONFIG,
                        MirrorMark.promoted(topic.generation()).text())
                .addDeleteConfigs(TopicConfigs.IMPORTING);
        target.call(AdminServiceGrpc.getAlterTopicMethod(), request.build());
    }
}
