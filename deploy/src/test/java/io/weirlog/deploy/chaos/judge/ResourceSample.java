package io.weirlog.deploy.chaos.judge;

/// The resources of a node under load and without a fault. The heap is measured after a collection.
public record ResourceSample(long atMillis, String node, long pid, int threads, int files, long heapBytes) {}
