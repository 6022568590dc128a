package io.weirlog.replication;

import io.weirlog.common.TopicId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Searches one data directory for the remains of deleted topics. A search lists all its partitions, so the topics
/// that are deleted during one search share the next. Thread-safe.
final class TopicSweeps {
    private final Executor disk;
    private final Consumer<Set<TopicId>> sweep;
    private Set<TopicId> waiting = new HashSet<>();
    private boolean running;

    TopicSweeps(Executor disk, Consumer<Set<TopicId>> sweep) {
        this.disk = disk;
        this.sweep = sweep;
    }

    synchronized void add(Set<TopicId> deleted) {
        waiting.addAll(deleted);
        if (!running) {
            next();
        }
    }

    private synchronized void next() {
        running = !waiting.isEmpty();
        if (running) {
            var topics = waiting;
            waiting = new HashSet<>();
            disk.execute(() -> {
                try {
                    sweep.accept(topics);
                } finally {
                    next();
                }
            });
        }
    }
}
