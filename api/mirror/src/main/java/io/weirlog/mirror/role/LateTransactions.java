package io.weirlog.mirror.role;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.copy.RemoteLog;
import io.weirlog.mirror.core.Commits;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.Staging;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorCommits;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Aborts the copied transactions that the last checkpoint does not include, also the committed ones (Y17). Their other
/// parts, offsets or settlements may be missing. Its methods block, and may be repeated after a kill.
final class LateTransactions {
    private final RoleChange change;
    private final Standby standby;
    private volatile boolean mayExist;
    private final Set<ByteString> done = ConcurrentHashMap.newKeySet();

    LateTransactions(RoleChange change, Standby standby) {
        this.change = change;
        this.standby = standby;
    }

    /// Completes the checkpoint that was being stored. Then it aborts the open transactions of the orphans, which stay
    /// closed, because nobody could end those later.
    void begin() {
        mayExist = change.role().getWasStandby()
                && Feature.COPIED_TRANSACTIONS.isIn(change.cluster().getFeatureLevel());
        if (!mayExist || change.role().getPrepared()) {
            return;
        }
        new Staging(change.log).finish();
        var orphans = change.catalog.topics().values().stream()
                .filter(standby::isOrphaned)
                .toList();
        var extents = change.catalog.extents(orphans);
        for (var orphan : orphans) {
            try {
                Optional.ofNullable(extents.get(orphan.name())).ifPresent(extent -> abort(orphan, extent.ends()));
            } catch (ProblemException e) {
                change.notes.accept("the orphan '" + orphan.name() + "' may keep open transactions: " + e.getMessage());
            }
        }
    }

    /// Appends the markers to a topic that takes nothing else, and returns its new ends.
    List<Long> abort(TopicView topic, List<Long> ends) {
        if (done.contains(topic.id()) || !mayExist) {
            return ends;
        }
        var numbers = IntStream.range(0, ends.size()).boxed().toList();
        var commits = commits(topic);
        var due = Site.concurrently(numbers, number -> due(topic, number, ends.get(number), commits));
        if (due.stream().anyMatch(runs -> !runs.isEmpty())) {
            // The state learns of the aborts first, because a repetition no longer finds all of them.
            var firsts = MirrorEnds.newBuilder().setTopicId(topic.id());
            var known = firstAborted(topic, ends);
            numbers.forEach(number ->
                    firsts.addOffsets(due.get(number).keySet().stream().reduce(known.get(number), Math::min)));
            change.log.write(new Changes().put(Kind.ABORTED, topic.name(), firsts.build()));
        }
        var extended = Site.concurrently(numbers, number -> append(topic, number, ends.get(number), due.get(number)));
        done.add(topic.id());
        return extended;
    }

    /// Returns empty if the checkpoint includes all of the topic's commits, or if there is no such checkpoint.
    private Optional<MirrorCommits> commits(TopicView topic) {
        var state = change.log.state();
        return standby.entry(topic)
                .map(MirroredTopic::getSourceTopicId)
                .filter(id -> !id.isEmpty() && state.get(Kind.COMMITS).isPresent())
                .map(id -> state.get(Kind.COMMITS, Commits.name(id)).orElse(MirrorCommits.getDefaultInstance()))
                .filter(commits -> !commits.getDeleted());
    }

    private SortedMap<Long, Long> due(TopicView topic, int number, long end, Optional<MirrorCommits> commits) {
        var log = new RemoteLog(change.site, topic, number);
        var described = log.transactions();
        long settled = commits.map(one -> at(one.getSettledList(), number)).orElse(Long.MAX_VALUE);
        var runs = new AbortedRuns(
                commits.map(one -> at(one.getEndsList(), number)).orElse(Long.MAX_VALUE));
        if (described.getCopiedEnd() > settled) {
            log.scan(settled, end, batch -> {
                runs.take(batch);
                return batch.nextOffset() < described.getCopiedEnd() || runs.awaitsMarker();
            });
        }
        return runs.finish(described.getOpenTransactionsMap());
    }

    /// A partition that is newer than the checkpoint has no offset there.
    private static long at(List<Long> offsets, int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    private long append(TopicView topic, int number, long end, SortedMap<Long, Long> runs) {
        long offset = end;
        for (var run : runs.entrySet()) {
            var marker =
                    new CopiedMarker(run.getValue(), Outcome.ABORT, runs.firstKey(), OptionalLong.of(run.getKey()));
            var request = AppendRequest.newBuilder()
                    .setTopic(topic.name())
                    .setTopicId(topic.id())
                    .setPartition(number)
                    .setImported(true)
                    .setExpectedBaseOffset(offset)
                    .setBatch(ByteString.copyFrom(
                            marker.encode(offset, Instant.now().toEpochMilli())));
            change.site.call(ProducerServiceGrpc.getAppendMethod(), request.build());
            offset++;
        }
        return offset;
    }

    /// Returns the offsets before which both sites agree. A planned switch aborts only what its source has removed.
    List<Long> agreedEnds(TopicView topic, List<Long> ends) {
        return change.role().getSourceDemotion().isEmpty() ? firstAborted(topic, ends) : ends;
    }

    private List<Long> firstAborted(TopicView topic, List<Long> ends) {
        return change.log
                .state()
                .get(Kind.ABORTED, topic.name())
                .filter(firsts -> firsts.getTopicId().equals(topic.id()) && firsts.getOffsetsCount() == ends.size())
                .map(MirrorEnds::getOffsetsList)
                .orElse(ends);
    }

    /// Tells the operator where the topic has aborted transactions.
    void report(TopicView topic, List<Long> ends) {
        var firsts = firstAborted(topic, ends);
        var places = IntStream.range(0, ends.size())
                .filter(number -> firsts.get(number) < ends.get(number))
                .mapToObj(number -> number + ":" + firsts.get(number))
                .collect(Collectors.joining(" "));
        if (!places.isEmpty()) {
            change.notes.accept(
                    "in topic '%s', the transactions after the recovery point are aborted, from these offsets on: %s"
                            .formatted(topic.name(), places));
        }
    }
}
