package io.weirlog.deploy.chaos.load;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/// A producer and a group's member in another language. This side orders each send, so the history keeps its order.
///
/// ```
/// input:   NUMBER PARTITION VALUE
/// output:  ready | ack NUMBER OFFSET | fail NUMBER OUTCOME MESSAGE | assigned PARTITION | record PARTITION OFFSET
/// VALUE
/// ```
/// Other output is recorded as an error. The program ends with its input.
final class LibraryProcess implements AutoCloseable {
    private final String name;
    private final Recorder recorder;
    private final Sends sends;
    private final Group group;
    private final Process process;
    private volatile boolean ready;

    LibraryProcess(Library library, Target target, Recorder recorder, Sends sends, Group group) {
        this.name = library.label();
        this.recorder = recorder;
        this.sends = sends;
        this.group = group;
        var builder = new ProcessBuilder(
                library.interpreter,
                library.program,
                target.bootstrap(),
                target.ca().toAbsolutePath().toString(),
                target.user(),
                StreamLoad.TOPIC,
                group.id());
        builder.environment().putAll(Map.of("PYTHONPATH", "api/python/src", "LOAD_PASSWORD", target.password()));
        // Python's gRPC would send the test's own addresses to a proxy.
        builder.environment()
                .keySet()
                .removeIf(key -> key.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        try {
            process = builder.directory(Repository.ROOT.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().name(name).daemon().start(this::listen);
    }

    void sendNext(int partitions) {
        if (!ready) {
            return;
        }
        sends.next(partitions).ifPresent(send -> {
            try {
                process.outputWriter()
                        .append(send.number() + " " + send.partition() + " " + send.value() + "\n")
                        .flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void listen() {
        try (var output = process.inputReader()) {
            output.lines().forEach(this::take);
            recorder.add(new Event.Crashed(name, "the program ended; the history has its output"));
        } catch (IOException | RuntimeException e) {
            recorder.add(new Event.Crashed(name, e.toString()));
        }
        ready = false;
    }

    private void take(String line) {
        var words = line.split(" ", 4);
        var member = name + "-group-1";
        switch (words[0]) {
            case "ready" -> ready = true;
            case "ack" ->
                sends.acknowledged(
                        Long.parseLong(words[1]),
                        words[2].matches("\\d+") ? OptionalLong.of(Long.parseLong(words[2])) : OptionalLong.empty());
            case "fail" -> {
                recorder.add(new Event.Failed(name + "-writer", words[3]));
                sends.failed(
                        Long.parseLong(words[1]),
                        words[2].equals("NOT_APPENDED") ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN);
            }
            case "assigned" -> group.assigned(member, Integer.parseInt(words[1]));
            case "record" ->
                group.polled(
                        member, new Row(Integer.parseInt(words[1]), Long.parseLong(words[2]), new Item("", words[3])));
            default -> recorder.add(new Event.Failed(member, line));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
