package io.weirlog.server.queue;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueueSummary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// All pages of a listing of the queues.
///
/// @param problem why queues may be missing
public record AllQueues(List<QueueSummary> queues, Optional<Problem> problem) {
    static final AllQueues NONE = new AllQueues(List.of(), Optional.empty());

    private static final int PAGE_SIZE = 5_000;

    /// @param newest whether a listing without a problem must lack no queue
    public static CompletableFuture<AllQueues> list(Queues queues, boolean newest) {
        return NONE.withPages(
                queues, ListQueuesRequest.newBuilder().setPageSize(PAGE_SIZE).setNewest(newest));
    }

    private CompletableFuture<AllQueues> withPages(Queues source, ListQueuesRequest.Builder request) {
        return source.list(request.build()).thenCompose(page -> {
            var more = new AllQueues(
                    ImmutableList.<QueueSummary>builder()
                            .addAll(queues)
                            .addAll(page.getQueuesList())
                            .build(),
                    problem.or(() -> page.getProblemsList().stream().findFirst()));
            return page.getNextPageToken().isEmpty()
                    ? CompletableFuture.completedFuture(more)
                    : more.withPages(source, request.setPageToken(page.getNextPageToken()));
        });
    }

    /// Returns the names of the queues that hold each topic.
    public ListMultimap<String, String> holders() {
        ListMultimap<String, String> holders =
                MultimapBuilder.treeKeys().arrayListValues().build();
        for (var queue : queues) {
            if (queue.getHolds()) {
                queue.getTopicsList().forEach(topic -> holders.put(topic.getTopic(), queue.getQueue()));
            }
        }
        return holders;
    }
}
