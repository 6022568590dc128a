package io.weirlog.replication.execution;

import java.util.concurrent.atomic.AtomicInteger;

/// A thread of an [Execution.Job#DISK_WAIT] pool. Unlike a partition's owner, it may wait for a shared sync.
public final class DiskWaitThread extends Thread {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    DiskWaitThread(Runnable task) {
        super(task, "weirlog-logs-" + NUMBERS.getAndIncrement());
    }
}
