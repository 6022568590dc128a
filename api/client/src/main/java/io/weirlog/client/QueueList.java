package io.weirlog.client;

import java.util.List;

/// @param queues in the order of their names
/// @param missing the errors of unreachable coordinators, whose queues are not listed
public record QueueList(List<QueueListing> queues, List<WeirlogException> missing) {
    public QueueList {
        queues = List.copyOf(queues);
        missing = List.copyOf(missing);
    }
}
