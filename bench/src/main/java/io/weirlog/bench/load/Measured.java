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
/// @param compilersCpu the part of it in their JIT compilers
/// @param clientAllocatedBytes on the heap of this process
record Measured(
        long records,
        long bytes,
        Duration wall,
        Duration clientCpu,
        Duration callerCpu,
        Duration nodesCpu,
        Duration compilersCpu,
        long clientAllocatedBytes) {
    Measured plus(Measured other) {
        return new Measured(
                records + other.records,
                bytes + other.bytes,
                wall.plus(other.wall),
                clientCpu.plus(other.clientCpu),
                callerCpu.plus(other.callerCpu),
                nodesCpu.plus(other.nodesCpu),
                compilersCpu.plus(other.compilersCpu),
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

    double nodesCpuSecondsPerMillionWithoutCompilers() {
        return seconds(nodesCpu.minus(compilersCpu)) / records * 1e6;
    }

    double compilersPercent() {
        return 100.0 * compilersCpu.toNanos() / Math.max(1, nodesCpu.toNanos());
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
        private final Duration compilersBefore;
        private final Duration nodesBefore;
        private final long beganNanos;
        private final Duration clientBefore;
        private final Duration callerBefore;
        private final long allocatedBefore;

        /// Looking for the compilers' threads takes milliseconds, so it is outside of the client's figures.
        Watch(Nodes nodes) {
            this.nodes = nodes;
            compilersBefore = nodes.compilersCpu();
            nodesBefore = nodes.cpu();
            beganNanos = System.nanoTime();
            clientBefore = clientCpu();
            callerBefore = callerCpu();
            allocatedBefore = allocatedBytes();
        }

        Measured stop(long records, long bytes) {
            var allocated = allocatedBytes() - allocatedBefore;
            return new Measured(
                    records,
                    bytes,
                    Duration.ofNanos(System.nanoTime() - beganNanos),
                    clientCpu().minus(clientBefore),
                    callerCpu().minus(callerBefore),
                    nodes.cpu().minus(nodesBefore),
                    nodes.compilersCpu().minus(compilersBefore),
                    allocated);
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
