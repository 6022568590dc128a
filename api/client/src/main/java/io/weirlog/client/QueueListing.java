package io.weirlog.client;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// @param topics the priority of each topic
/// @param idleWorkers the requests and streams that wait for a job
public record QueueListing(
        String queue,
        Map<String, Integer> topics,
        QueueFigures figures,
        int idleWorkers,
        LeaderDescription coordinator) {
    public QueueListing {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
    }
}
