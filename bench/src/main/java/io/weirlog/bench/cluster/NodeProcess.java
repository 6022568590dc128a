package io.weirlog.bench.cluster;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.jspecify.annotations.Nullable;

/// A process whose output goes to a file, so that nothing waits for a reader.
public final class NodeProcess {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    /// With this JVM option, [#allocatedBytes] connects over loopback.
    static final String LOCAL_JMX = "-Djava.rmi.server.hostname=127.0.0.1";

    private static final long STOP_SECONDS_MAX = 20;
    private static final long EXIT_SECONDS_MAX = 300;
    private static final long LOOK_AGAIN_MILLIS = 2;

    private final Process process;
    private final Path output;
    private @Nullable ThreadMXBean threads;

    private NodeProcess(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    public static NodeProcess start(List<String> command, Map<String, String> environment, Path output)
            throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        var process = builder.start();
        // Kill the node if the benchmark is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return new NodeProcess(process, output);
    }

    /// Returns the command that runs a class of the benchmarks in a JVM of its own.
    public static List<String> java(List<String> options, Class<?> main, String... arguments) {
        return java(options, System.getProperty("java.class.path"), main, arguments);
    }

    public static List<String> java(List<String> options, String classPath, Class<?> main, String... arguments) {
        var command = new ArrayList<>(
                List.of(JAVA, "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    /// Waits for an output line with this prefix.
    public void awaitLine(String beginning, long secondsMax) throws IOException, InterruptedException {
        awaitLines(beginning, 1, secondsMax);
    }

    void awaitLines(String beginning, int count, long secondsMax) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        while (Files.readAllLines(output).stream()
                        .filter(line -> line.startsWith(beginning))
                        .count()
                < count) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new IOException("no line \"" + beginning + "\":\n" + Files.readString(output));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
        }
    }

    public void awaitEnd(long secondsMax) throws IOException, InterruptedException {
        if (exitCode(secondsMax) != 0) {
            throw new IOException("the process failed:\n" + output());
        }
    }

    /// Waits for the process to exit.
    int exitCode(long secondsMax) throws IOException, InterruptedException {
        if (!process.waitFor(secondsMax, TimeUnit.SECONDS)) {
            throw new IOException("the process does not exit:\n" + output());
        }
        return process.exitValue();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String output() throws IOException {
        return Files.readString(output);
    }

    /// Sends SIGTERM, and waits for the process to exit.
    public void terminate() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
            kill();
        }
    }

    /// Sends SIGTERM, and fails unless the process exits by itself.
    public void stopCleanly() throws IOException, InterruptedException {
        process.destroy();
        exitCode(EXIT_SECONDS_MAX);
    }

    /// Sends SIGKILL, and waits for the process to exit.
    public void crash() throws IOException, InterruptedException {
        kill();
        exitCode(EXIT_SECONDS_MAX);
    }

    /// Counts the lines of the output that contain this text.
    public int linesWith(String text) throws IOException {
        return (int) Files.readAllLines(output).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /// Sends SIGKILL without waiting.
    public void kill() {
        process.destroyForcibly();
    }

    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        var sent = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start();
        if (!sent.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS) || sent.exitValue() != 0) {
            throw new IOException("could not send SIG" + name + " to process " + process.pid());
        }
    }

    /// Returns the process's CPU time, or zero once it has exited.
    public Duration cpu() {
        return process.toHandle().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /// Returns the part of [#cpu] that the JIT compilers' threads have used. Without Linux's `/proc` it is zero.
    public Duration compilersCpu() {
        return Duration.ofNanos(ThreadUse.compilersOf(procFolder()).values().stream()
                .mapToLong(nanos -> nanos)
                .sum());
    }

    Path procFolder() {
        return Path.of("/proc", Long.toString(process.pid()));
    }

    public long residentBytes() throws IOException {
        return 1024 * number(procFolder().resolve("status"), "VmRSS:");
    }

    /// Returns the bytes that the process has read from disks, without those from the page cache.
    public long diskReadBytes() throws IOException {
        return number(procFolder().resolve("io"), "read_bytes:");
    }

    /// Returns the bytes of files that each running thread has made dirty.
    public Map<Path, Long> writtenBytesByThread() throws IOException {
        var written = new HashMap<Path, Long>();
        try (var threads = Files.newDirectoryStream(procFolder().resolve("task"))) {
            for (var thread : threads) {
                try {
                    written.put(thread, number(thread.resolve("io"), "write_bytes:"));
                } catch (IOException e) {
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return written;
    }

    private static long number(Path file, String label) throws IOException {
        for (var line : Files.readAllLines(file)) {
            if (line.startsWith(label)) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        throw new IOException("no " + label + " in " + file);
    }

    /// Returns the bytes that the JVM has allocated on its heap since its start. The first call starts its JMX agent.
    public long allocatedBytes() throws IOException {
        if (threads == null) {
            threads = attach();
        }
        return threads.getTotalThreadAllocatedBytes();
    }

    @SuppressWarnings("BanJNDI") // The address comes from this benchmark's own child process.
    private ThreadMXBean attach() throws IOException {
        try {
            var machine = VirtualMachine.attach(Long.toString(process.pid()));
            try {
                var agent = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
                return ManagementFactory.newPlatformMXBeanProxy(
                        agent.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to process " + process.pid(), e);
        }
    }

    /// Triggers a full garbage collection, and returns the heap bytes still in use.
    public long liveHeapBytes() throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var histogram = new ProcessBuilder(jcmd, Long.toString(process.pid()), "GC.class_histogram").start();
        var lines = histogram.inputReader().readAllLines();
        if (!histogram.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS) || histogram.exitValue() != 0) {
            throw new IOException("jcmd failed: " + lines);
        }
        // The last line is "Total <instances> <bytes>".
        return Long.parseLong(lines.getLast().replaceAll(".*\\s", ""));
    }
}
