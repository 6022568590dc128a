package io.weirlog.deploy.chaos.judge;

/// The resources of a node under load and without a fault. The heap is measured after a collection.
///
/// @param files the open files and sockets, without the blocks
/// @param blocks the open files of the archive's cache
public record ResourceSample(
        long atMillis, String node, long pid, int threads, int files, int blocks, long heapBytes) {}
