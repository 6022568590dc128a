package io.weirlog.bench.load;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.weirlog.bench.cluster.Nodes;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// The time and resources used to write or read records.
///
/// @param clientCpu processor time of this process
/// @param callerCpu the part of it in the thread that calls the client
/// @param nodesCpu processor time of all nodes' processes
/// @param clientAllocatedBytes on the heap of this process
record Measured(
        long records,
        long bytes,
        Duration wall,
        Duration clientCpu,
        Duration callerCpu,
        Duration nodesCpu,
        long clientAllocatedBytes) {
    Measured plus(Measured other) {
        return new Measured(
                records + other.records,
                bytes + other.bytes,
                wall.plus(other.wall),
                clientCpu.plus(other.clientCpu),
                callerCpu.plus(other.callerCpu),
                nodesCpu.plus(other.nodesCpu),
                clientAllocatedBytes + other.clientAllocatedBytes);
    }

    double recordsPerSecond() {
        return records / seconds(wall);
    }

    /// Mebibytes of record values.
    double mebibytesPerSecond() {
        return bytes / seconds(wall) / (1 << 20);
    }

    double clientCpuSecondsPerMillion() {
        return seconds(clientCpu) / records * 1e6;
    }

    /// Returns the calling thread's CPU use. Near 100 % the client is the bottleneck, whatever the broker does.
    double callerBusyPercent() {
        return 100 * seconds(callerCpu) / seconds(wall);
    }

    double nodesCpuSecondsPerMillion() {
        return seconds(nodesCpu) / records * 1e6;
    }

    double clientAllocatedBytesPerRecord() {
        return (double) clientAllocatedBytes / records;
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    /// A stopwatch for wall and processor time on both sides. Stopped by the thread that starts it.
    static final class Watch {
        private final Nodes nodes;
        private final long beganNanos = System.nanoTime();
        private final Duration clientBefore = clientCpu();
        private final Duration callerBefore = callerCpu();
        private final Duration nodesBefore;
        private final long allocatedBefore = allocatedBytes();

        Watch(Nodes nodes) {
            this.nodes = nodes;
            this.nodesBefore = nodes.cpu();
        }

        Measured stop(long records, long bytes) {
            return new Measured(
                    records,
                    bytes,
                    Duration.ofNanos(System.nanoTime() - beganNanos),
                    clientCpu().minus(clientBefore),
                    callerCpu().minus(callerBefore),
                    nodes.cpu().minus(nodesBefore),
                    allocatedBytes() - allocatedBefore);
        }

        private static long allocatedBytes() {
            return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
        }

        private static Duration callerCpu() {
            return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
        }

        private static Duration clientCpu() {
            var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
            return Duration.ofNanos(system.getProcessCpuTime());
        }
    }
}
