package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;

import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ListGroupLagsRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.ArrayList;
import java.util.List;

/// Adds the groups and queues of a topic to a plan. It never fails, because the change may be the remedy for an outage.
final class TopicReaders {
    private static final int GROUPS_MAX = 10_000;
    private static final int PAGE_SIZE = 1_000;

    private TopicReaders() {}

    /// @param effect what the change does to them
    static void list(String topic, String effect, Draft<?> plan) {
        var rows = new ArrayList<List<String>>();
        var asked = ListGroupLagsRequest.newBuilder().setTopic(topic).setMaxGroups(GROUPS_MAX);
        var lags = plan.tryCall(ClusterServiceGrpc.getListGroupLagsMethod(), asked.build());
        lags.ifPresent(found -> found.getGroupsList()
                .forEach(group -> rows.add(
                        List.of("group " + group.getGroupId(), count(group.getLagRecords(), "unread record")))));
        boolean isComplete = addQueues(topic, rows, plan)
                && lags.filter(found -> !found.getIncomplete() && found.getGroupsCount() < GROUPS_MAX)
                        .isPresent();
        plan.say(effect);
        plan.asideTable("Readers", List.of("Reader", "Backlog"), rows);
        plan.aside((rows.isEmpty() ? "No group or queue is known to read this topic. " : "")
                + (isComplete ? "Groups appear as last measured." : "Not all brokers have reported their readers.")
                + (CallRights.current().seeAll() ? "" : " Any that you may not see are left out."));
    }

    /// Returns whether all coordinators have answered.
    private static boolean addQueues(String topic, List<List<String>> rows, Draft<?> plan) {
        var request = ListQueuesRequest.newBuilder().setPageSize(PAGE_SIZE);
        boolean isComplete = true;
        do {
            var page = plan.tryCall(QueueServiceGrpc.getListQueuesMethod(), request.build());
            if (page.isEmpty()) {
                return false;
            }
            for (var queue : page.get().getQueuesList()) {
                if (queue.getTopicsList().stream()
                        .anyMatch(one -> one.getTopic().equals(topic))) {
                    long jobs = JobPlans.unfinished(queue.getFigures());
                    rows.add(List.of("queue " + queue.getQueue(), count(jobs, "unfinished job")));
                }
            }
            isComplete &= page.get().getProblemsCount() == 0;
            request.setPageToken(page.get().getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return isComplete;
    }
}
