package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.weirlog.mirror.core.Commits;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorCommits;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Keeps the positions of readers in step with the transactions that a checkpoint includes (Y17).
///
/// One write stores which transactions those are, the queues, and the groups that take part in transactions. Only then
/// are the groups' offsets committed. If that is interrupted, a promotion commits them from the state.
final class CommittedReaders {
    private CommittedReaders() {}

    /// Returns all readers, each as the snapshot has it if it does.
    static List<PackedReader> merged(List<PackedReader> readers, Commits commits) {
        var byTitle = new LinkedHashMap<String, PackedReader>();
        Stream.concat(readers.stream(), commits.readers().stream())
                .forEach(reader -> byTitle.put(ReaderSurvey.title(reader.unpack()), reader));
        return List.copyOf(byTitle.values());
    }

    /// Returns `changes` with those that store the commits and their groups.
    ///
    /// @param recoveryMillis the checkpoint's
    static Changes store(
            Commits commits,
            long recoveryMillis,
            Map<ByteString, ReadTopic> copies,
            MirrorState state,
            Changes changes) {
        var topics = new HashMap<>(commits.topics());
        topics.put(
                "", MirrorCommits.newBuilder().setRecoveryMillis(recoveryMillis).build());
        replace(Kind.COMMITS, topics, state, changes);
        var groups = new HashMap<String, CheckpointReader>();
        commits.readers().stream()
                .map(PackedReader::unpack)
                .filter(reader -> !reader.hasQueueSettings())
                .forEach(group -> groups.put(
                        group.getName(),
                        group.toBuilder()
                                .clearPositions()
                                .addAllPositions(ReadTopic.translate(group, copies))
                                .build()));
        replace(Kind.GROUP, groups, state, changes);
        return changes;
    }

    private static <T> void replace(Kind<T> kind, Map<String, T> wanted, MirrorState state, Changes changes) {
        var stored = state.all(kind);
        new TreeMap<>(wanted).forEach((name, entry) -> {
            if (!entry.equals(stored.remove(name))) {
                changes.put(kind, name, entry);
            }
        });
        stored.keySet().forEach(name -> changes.remove(kind, name));
    }

    /// Commits the stored offsets in these topics, unless their checkpoint was completed. It blocks.
    ///
    /// @return sentences about the groups that the cluster has refused
    static List<String> finish(Site site, MirrorState state, Map<ByteString, ReadTopic> byId) {
        var completed = state.get(Kind.CHECKPOINT).map(MirrorCheckpoint::getRecoveryMillis);
        if (completed.equals(state.get(Kind.COMMITS).map(MirrorCommits::getRecoveryMillis))) {
            return List.of();
        }
        return Site.concurrently(state.all(Kind.GROUP).values(), group -> {
                    var known = group.toBuilder().clearPositions().addAllPositions(ReadTopic.translate(group, byId));
                    return ReadTopic.refusal(
                                    () -> ReadTopic.restore(site, known, byId).commit())
                            .map(why -> "group '%s' lacks its last offsets, and will repeat work: %s"
                                    .formatted(ServerProblems.shortened(group.getName()), why));
                })
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }
}
