package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// Closes, marks and opens topics. Each change names the mark that it replaces, so a late one is refused.
final class Marks {
    private Marks() {}

    static AlterTopicRequest.Builder marking(TopicView topic, MirrorMark mark) {
        return change(topic).putSetConfigs(MirrorMark.CONFIG, mark.text());
    }

    static AlterTopicRequest.Builder closing(TopicView topic) {
        return marking(topic, MirrorMark.demoted(topic.generation())).putSetConfigs(TopicConfigs.IMPORTING, "true");
    }

    static AlterTopicRequest.Builder opening(TopicView topic) {
        return change(topic).addDeleteConfigs(TopicConfigs.IMPORTING);
    }

    private static AlterTopicRequest.Builder change(TopicView topic) {
        return AlterTopicRequest.newBuilder().setName(topic.name()).setIfMirror(topic.config(MirrorMark.CONFIG));
    }

    /// Returns whether the topic is the cluster's own, and takes neither records nor imports.
    static boolean isSealed(TopicView topic) {
        return topic.isClosed()
                && (topic.isMarked(MirrorMark.State.DEMOTED) || topic.isMarked(MirrorMark.State.PROMOTED));
    }

    /// Changes the selected topics until a new listing selects none. Only a listing tells whether a change is done,
    /// because the repetition of a stored change is refused.
    ///
    /// @return the refusal for each topic that a second attempt has not changed either
    static SortedMap<String, String> changeAll(
            RoleChange change, Predicate<TopicView> selected, Function<TopicView, AlterTopicRequest.Builder> how)
            throws RoleChangeFailed {
        var refusals = new TreeMap<String, String>();
        change.step(() -> {
            refusals.clear();
            for (int attempt = 0; ; attempt++) {
                var topics = change.catalog.topics().values().stream()
                        .filter(selected)
                        .toList();
                if (topics.isEmpty() || attempt == 2) {
                    var left = new TreeMap<String, String>();
                    topics.forEach(one -> left.put(one.name(), refusals.getOrDefault(one.name(), "it keeps changing")));
                    refusals.clear();
                    refusals.putAll(left);
                    return;
                }
                Site.concurrently(
                                topics,
                                topic -> alter(change.site, how.apply(topic).build()))
                        .stream()
                        .flatMap(Optional::stream)
                        .forEach(refusal -> refusals.put(refusal.getKey(), refusal.getValue()));
            }
        });
        return refusals;
    }

    private static Optional<Map.Entry<String, String>> alter(Site site, AlterTopicRequest request) {
        try {
            site.call(AdminServiceGrpc.getAlterTopicMethod(), request);
            return Optional.empty();
        } catch (ProblemException e) {
            return Optional.of(Map.entry(request.getName(), e.problem().getMessage()));
        }
    }

    /// Returns text such as `topic 'a' (its reason), topic 'b' (its reason)`.
    static String describe(SortedMap<String, String> reasons) {
        return names(reasons.entrySet().stream()
                .map(one -> "topic '" + one.getKey() + "' (" + one.getValue() + ")")
                .toList());
    }
}
