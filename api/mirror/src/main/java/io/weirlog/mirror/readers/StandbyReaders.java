package io.weirlog.mirror.readers;

import com.google.common.collect.Maps;
import io.weirlog.common.ShellCommand;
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
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Stops and starts the queues and groups of a cluster that changes its role. Its methods block, and may be repeated.
///
/// An entry of the kind [Kind#PAUSE] marks each queue that [#resume] must start. It is written before the queue is
/// paused, and removed after it runs again.
public final class StandbyReaders {
    private static final Set<ErrorReason> DELETED = Set.of(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE);

    /// Programs wait for this long in a switch if one job or member is slow.
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final int LOOKS_PER_GRACE = 20;

    private final Site site;
    private final StateLog log;

    public StandbyReaders(Site site, StateLog log) {
        this.site = site;
        this.log = log;
    }

    /// Pauses the queues that run, and first records which those are. It then gives workers and members some time to
    /// report their work, which would otherwise be repeated in the other site.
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
        long sinceNanos = System.nanoTime();
        while (isWorking() && System.nanoTime() - sinceNanos < GRACE.toNanos()) {
            LockSupport.parkNanos(GRACE.toNanos() / LOOKS_PER_GRACE);
        }
    }

    private boolean isWorking() {
        return site.pages(QueueServiceGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
                        .flatMap(page -> page.getQueuesList().stream())
                        .anyMatch(queue -> queue.getFigures().getLeased() > 0)
                || site.pages(GroupsServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
                        .flatMap(page -> page.getGroupsList().stream())
                        .anyMatch(group -> group.getMembers() > 0);
    }

    /// What a setup has to say. The lists hold sentences.
    ///
    /// @param warnings need an operator's action
    /// @param failedQueues why these queues are incomplete. They are not resumed
    public record Report(List<String> notes, List<String> warnings, SortedMap<String, String> failedQueues) {
        private Report() {
            this(new ArrayList<>(), new ArrayList<>(), new TreeMap<>());
        }

        private void add(QueueSetup.Outcome outcome) {
            notes.addAll(outcome.notes());
            warnings.addAll(outcome.warnings());
            outcome.failure().ifPresent(why -> failedQueues.put(outcome.queue(), why));
        }
    }

    /// Gives the queues their stored settings and progress, and moves the groups' offsets into the topics' extents.
    /// It changes nothing if the promotion only undoes a demotion. The queues that have failed before are left
    /// to [#setUpAgain].
    ///
    /// @param topics those that the promotion will open. They are still closed
    /// @param later the topics that a later call will add
    public Report setUp(Collection<TopicView> topics, Map<String, Extent> extents, Set<String> later) {
        var state = log.state();
        var report = new Report();
        if (!state.role().getWasStandby()) {
            return report;
        }
        var byId = ReadTopic.byId(topics, extents);
        boolean isFirst = !state.role().getPrepared();
        var names = topics.stream().map(TopicView::name).collect(Collectors.toSet());
        var stored = state.all(Kind.QUEUE);
        stored.keySet().removeAll(state.role().getUnpreparedQueuesList());
        stored.values()
                .removeIf(queue -> !isFirst && QueueSetup.allTopics(queue).noneMatch(names::contains));
        log.write(resuming(stored.keySet()));
        if (isFirst) {
            deleteSurplus(state, report);
        }
        Site.concurrently(stored.values(), queue -> new QueueSetup(site, queue, byId, isFirst, later).run())
                .forEach(report::add);
        var incomplete = new Changes();
        report.failedQueues().keySet().forEach(name -> incomplete.remove(Kind.PAUSE, name));
        log.write(incomplete);
        report.warnings().addAll(CommittedReaders.finish(site, state, byId));
        report.warnings().addAll(new GroupOffsets(site, byId.values()).confine());
        return report;
    }

    /// Sets up queues that have failed before. They stay paused until [#resuming] has marked them.
    ///
    /// @param topics all promoted topics of these queues. They are open
    public Report setUpAgain(Collection<String> queues, Collection<TopicView> topics, Map<String, Extent> extents) {
        var byId = ReadTopic.byId(topics, extents);
        var report = new Report();
        Site.concurrently(queues, name -> new QueueSetup(site, stored(name), byId, true, Set.of()).runAgain())
                .forEach(report::add);
        return report;
    }

    /// Returns the topics of these stored queues, also their dead topics.
    public Set<String> topicsOf(Collection<String> queues) {
        return queues.stream().map(this::stored).flatMap(QueueSetup::allTopics).collect(Collectors.toSet());
    }

    /// Returns the marks that make [#resume] start these stored queues, unless the source had them paused.
    public Changes resuming(Collection<String> queues) {
        var marks = new Changes();
        for (var name : queues) {
            if (stored(name).getQueueSettings().getPaused()) {
                marks.remove(Kind.PAUSE, name);
            } else {
                marks.put(Kind.PAUSE, name, MirrorPause.getDefaultInstance());
            }
        }
        return marks;
    }

    private CheckpointReader stored(String queue) {
        return log.state().get(Kind.QUEUE, queue).orElseThrow();
    }

    /// Deletes the queues that the source has deleted, since one that was to start again would skip jobs here.
    ///
    /// A queue stays unless a planned switch has handed its topics over, because the source may never have had it.
    /// It also stays if the checkpoint lacks one of them.
    private void deleteSurplus(MirrorState state, Report report) {
        var checkpoint = state.get(Kind.CHECKPOINT);
        if (checkpoint.isEmpty()) {
            return;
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
        var refusals = Site.concurrently(
                        surplus,
                        request -> ReadTopic.refusal(
                                () -> site.find(QueueServiceGrpc.getDeleteQueueMethod(), request, DELETED)))
                .iterator();
        for (var request : surplus) {
            var fact = "queue '" + request.getQueue() + "' does not exist in the source, ";
            refusals.next()
                    .ifPresentOrElse(
                            why -> report.warnings()
                                    .add(fact + "but could not be deleted (" + why + "). Run: "
                                            + ShellCommand.format("weirlog queue delete %s", request.getQueue())),
                            () -> report.notes().add(fact + "so it is deleted. Its topics stay"));
        }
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
                    jobs.merge(
                            name,
                            topic.view()
                                    .gaps()
                                    .of(number)
                                    .between(offset, topic.extent().ends().get(number)),
                            Long::sum);
                }
            }
        });
        return jobs;
    }

    /// Returns, for each stored queue, the finished jobs that its export has not told from the unfinished ones.
    public SortedMap<String, Long> repeatedJobs() {
        return Maps.transformValues(log.state().all(Kind.QUEUE), CheckpointReader::getRepeatedJobs);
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
