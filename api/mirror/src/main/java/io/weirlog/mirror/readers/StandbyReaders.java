package io.weirlog.mirror.readers;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorPause;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Stops and starts the queues and groups of a cluster that changes its role. Its methods block, and may be repeated.
///
/// An entry of the kind [Kind#PAUSE] marks each queue that [#resume] must start. It is written before the queue is
/// paused, and removed after it runs again.
public final class StandbyReaders {
    private static final Set<ErrorReason> DELETED = Set.of(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE);

    private final Site site;
    private final StateLog log;

    public StandbyReaders(Site site, StateLog log) {
        this.site = site;
        this.log = log;
    }

    /// Pauses the queues that run, and first records which those are.
    public void pause() {
        var running = queues().stream()
                .filter(queue -> !queue.getQueueSettings().getPaused() && queue.getQueueTopicsCount() > 0)
                .map(CheckpointReader::getName)
                .toList();
        var marks = new Changes();
        running.forEach(name -> marks.put(Kind.PAUSE, name, MirrorPause.getDefaultInstance()));
        log.write(marks);
        control(
                running,
                ControlQueueRequest.newBuilder()
                        .setPause(ControlQueueRequest.Pause.getDefaultInstance())
                        .build());
    }

    /// Gives the queues their stored settings and positions, and moves the groups' offsets into the topics' extents.
    /// It changes nothing if the promotion only undoes a demotion.
    ///
    /// @param topics those that the promotion will open. They are still closed. A later call may add others
    /// @return sentences about what could not be set up
    public List<String> setUp(Collection<TopicView> topics, Map<String, Extent> extents) {
        var state = log.state();
        if (!state.role().getWasStandby()) {
            return List.of();
        }
        var byId = ReadTopic.byId(topics, extents);
        boolean isFirst = !state.role().getPrepared();
        var names = topics.stream().map(TopicView::name).collect(Collectors.toSet());
        var stored = state.all(Kind.QUEUE);
        stored.values()
                .removeIf(queue -> !isFirst && QueueSetup.allTopics(queue).noneMatch(names::contains));
        var marks = new Changes();
        stored.forEach((name, queue) -> {
            if (queue.getQueueSettings().getPaused()) {
                marks.remove(Kind.PAUSE, name);
            } else {
                marks.put(Kind.PAUSE, name, MirrorPause.getDefaultInstance());
            }
        });
        log.write(marks);
        var notes = new ArrayList<String>(isFirst ? deleteSurplus(state) : List.of());
        var incomplete = new Changes();
        for (var outcome :
                Site.concurrently(stored.values(), queue -> new QueueSetup(site, queue, byId, isFirst).run())) {
            notes.addAll(outcome.notes());
            if (!outcome.mayRun()) {
                incomplete.remove(Kind.PAUSE, outcome.queue());
            }
        }
        log.write(incomplete);
        notes.addAll(new GroupOffsets(site, byId.values()).confine());
        return notes;
    }

    /// Deletes the queues that the source has deleted, since one that was to start again would skip jobs here.
    ///
    /// A queue stays unless a planned switch has handed its topics over, because the source may never have had it.
    /// It also stays if the checkpoint lacks one of them.
    private List<String> deleteSurplus(MirrorState state) {
        var checkpoint = state.get(Kind.CHECKPOINT);
        if (checkpoint.isEmpty()) {
            return List.of();
        }
        var copied = state.all(Kind.ENDS).keySet();
        checkpoint.get().getStoppedTopicsList().forEach(copied::remove);
        copied.removeIf(name ->
                !state.get(Kind.TOPIC, name).map(MirroredTopic::getHandedOver).orElse(false));
        var surplus = queues().stream()
                .filter(queue -> state.get(Kind.QUEUE, queue.getName()).isEmpty()
                        && QueueSetup.allTopics(queue).allMatch(copied::contains))
                .map(queue -> DeleteQueueRequest.newBuilder()
                        .setQueue(queue.getName())
                        .build())
                .toList();
        return Site.concurrently(
                surplus,
                request -> "queue '%s' does not exist in the source, %s"
                        .formatted(
                                request.getQueue(),
                                ReadTopic.refusal(() -> site.call(QueueServiceGrpc.getDeleteQueueMethod(), request))
                                        .map(why -> "but could not be deleted: " + why)
                                        .orElse("so it is deleted. Its topics stay")));
    }

    /// Resumes the queues that [#pause] has paused, unless the source had them paused. The topics are open.
    public void resume() {
        var state = log.state();
        control(
                state.all(Kind.PAUSE).keySet(),
                ControlQueueRequest.newBuilder()
                        .setResume(ControlQueueRequest.Resume.getDefaultInstance())
                        .build());
        log.write(new Changes().removeAll(Kind.PAUSE, state));
    }

    /// Returns, for each stored queue, how many offsets lie between its oldest unfinished jobs and the topics' ends.
    public SortedMap<String, Long> jobs(Collection<TopicView> topics, Map<String, Extent> extents) {
        var byId = ReadTopic.byId(topics, extents);
        var jobs = new TreeMap<String, Long>();
        log.state().all(Kind.QUEUE).forEach((name, queue) -> {
            var names = queue.getQueueTopicsList().stream()
                    .map(QueueTopic::getTopic)
                    .collect(Collectors.toSet());
            var offsets = queue.getPositionsList().stream()
                    .collect(Collectors.toMap(Place::of, CheckpointPosition::getOffset, Math::min));
            for (var topic : byId.values()) {
                for (int number = 0; names.contains(topic.name()) && topic.hasPartition(number); number++) {
                    long offset = topic.clamp(
                            number, offsets.getOrDefault(new Place(topic.view().id(), number), 0L));
                    jobs.merge(name, topic.extent().ends().get(number) - offset, Long::sum);
                }
            }
        });
        return jobs;
    }

    private List<CheckpointReader> queues() {
        return site.retry(() -> new ReaderSurvey(site, ReaderSurvey.Purpose.MIRROR).allQueues()).stream()
                .map(PackedReader::unpack)
                .toList();
    }

    private void control(Collection<String> queues, ControlQueueRequest action) {
        Site.concurrently(
                queues,
                name -> site.find(
                        QueueServiceGrpc.getControlQueueMethod(),
                        action.toBuilder().setQueue(name).build(),
                        DELETED));
    }
}
