package io.weirlog.server.queue.routing;

import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.JobPage;
import io.weirlog.v1.JobQuery;
import io.weirlog.v1.JobState;
import io.weirlog.v1.QueuePosition;
import java.util.EnumSet;
import java.util.Set;

/// Translates between the contract's messages and a [JobList].
public final class JobLists {
    private static final int JOBS_DEFAULT = 100;

    private JobLists() {}

    /// Leaves out the topics that the caller may not describe. Filtering the answer instead would cut pages short.
    public static DescribeQueueRequest visible(DescribeQueueRequest request, CallRights rights) {
        var visible = request.toBuilder();
        if (request.hasJobs()) {
            visible.getJobsBuilder()
                    .clearTopics()
                    .addAllTopics(request.getJobs().getTopicsList().stream()
                            .filter(rights::seesTopic)
                            .toList());
        }
        return visible.build();
    }

    static JobList.Query decode(JobQuery query) {
        var states = EnumSet.allOf(JobList.State.class);
        if (query.getStatesCount() > 0) {
            states.removeIf(state -> !query.getStatesList().contains(encode(state)));
            if (states.size() < Set.copyOf(query.getStatesList()).size()) {
                throw ProblemException.invalid("`jobs.states` has an unknown state");
            }
        }
        var from = query.getFrom();
        return new JobList.Query(
                Set.copyOf(query.getTopicsList()),
                states,
                new JobList.Place(from.getTopic(), from.getPartition(), from.getOffset()),
                query.getMaxJobs() == 0 ? JOBS_DEFAULT : query.getMaxJobs());
    }

    static JobPage encode(JobList list) {
        var page = JobPage.newBuilder().putAllLetterOffsets(list.letterOffsets());
        list.kickedLetters().forEach(place -> page.addKickedLetters(encode(place)));
        for (var job : list.jobs()) {
            var listed = page.addJobsBuilder()
                    .setPosition(encode(job.place()))
                    .setState(encode(job.state()))
                    .setAttempts(job.attempts())
                    .setWorker(job.holder());
            job.dueWallMillis().ifPresent(millis -> listed.setRetryTime(ProtoTimes.timestamp(millis)));
        }
        return page.build();
    }

    private static QueuePosition.Builder encode(JobList.Place place) {
        return QueuePosition.newBuilder()
                .setTopic(place.topic())
                .setPartition(place.partition())
                .setOffset(place.offset());
    }

    private static JobState encode(JobList.State state) {
        return JobState.valueOf("JOB_STATE_" + state);
    }
}
