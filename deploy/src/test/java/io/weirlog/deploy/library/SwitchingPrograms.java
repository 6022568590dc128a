package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Range;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Findings;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A [SwitchingProgram] of each library, and the checks of their reports. A program that ends or stalls is a finding,
/// and the others go on.
public final class SwitchingPrograms implements AutoCloseable {
    public static final List<String> LIBRARIES = List.of("java", "python", "node");
    public static final String PASSWORD = "password-of-the-programs";

    private static final int REPORTS_BETWEEN = 2;
    private static final Pattern REPORT = Pattern.compile("(?s)(failed )?([a-z]+) (\\d+)( .*)?");

    /// For the end of a topic's name, the report that acknowledges its records.
    private static final Map<String, String> WRITES =
            Map.of("-records", "sent", "-debits", "transferred", "-credits", "transferred", "", "put");

    private final Findings findings;
    private final Map<String, SwitchingProgram> running = new TreeMap<>();
    /// The keys are such as `java sent` and `java failed`.
    private final Map<String, Queue<Report>> reports = new ConcurrentHashMap<>();
    /// The acknowledged records that a failover has lost, by their topics.
    private final Map<String, Set<Integer>> lost = new TreeMap<>();

    /// @param authority turns on TLS, and logins with the library's name and [#PASSWORD]
    /// @param shell starts a line where the addresses can be reached
    public record Setup(String addresses, Optional<Path> authority, boolean isRehearsal, Function<String, Run> shell) {}

    private record Report(int number, Instant time, String line) {}

    public SwitchingPrograms(Setup setup, Findings findings) {
        this.findings = findings;
        for (var library : LIBRARIES) {
            var name = library + (setup.isRehearsal() ? " in the rehearsal" : "");
            running.put(library, SwitchingProgram.start(library, setup, line -> take(library, name, line)));
        }
    }

    public static void createTopics(WeirlogClient client) {
        for (var library : LIBRARIES) {
            for (var topic : List.of("", "-records", "-copies", "-debits", "-credits")) {
                client.admin().createTopic(NewTopic.named(library + topic).withPartitions(1));
            }
            client.queues().create(library);
        }
    }

    private void take(String library, String name, String line) {
        var parts = REPORT.matcher(line);
        var isReport = parts.matches();
        if (isReport) {
            queue(library, parts.group(1) == null ? parts.group(2) : "failed")
                    .add(new Report(Integer.parseInt(parts.group(3)), Instant.now(), line));
        }
        if (!isReport || parts.group(1) != null) {
            System.out.println(Instant.now() + " " + name + ": " + line);
        }
    }

    private Queue<Report> queue(String library, String kind) {
        return reports.computeIfAbsent(library + " " + kind, _ -> new ConcurrentLinkedQueue<>());
    }

    private List<Integer> numbers(String library, String kind, Predicate<Report> selected) {
        return queue(library, kind).stream()
                .filter(selected)
                .map(Report::number)
                .toList();
    }

    /// Waits until each part of each program has made some further steps.
    public void awaitProgress(String after) {
        var now = Instant.now();
        for (var entry : Map.copyOf(running).entrySet()) {
            var library = entry.getKey();
            var program = entry.getValue();
            var left = new ArrayList<>(SwitchingProgram.KINDS);
            var goesOn = findings.check(() -> await(() -> library + " goes on with " + left + " after " + after, () -> {
                assertTrue(program.isAlive(), library + " has ended after " + after);
                left.removeIf(kind ->
                        numbers(library, kind, one -> one.time().isAfter(now)).size() >= REPORTS_BETWEEN);
                return left.isEmpty();
            }));
            if (!goesOn) {
                running.remove(library);
                program.close();
            }
        }
    }

    /// Describes each program's longest time between two reports of one kind. That includes its own pause of a second.
    public String longestWaits(Instant since) {
        var waits = new TreeMap<String, String>();
        for (var library : running.keySet()) {
            var longest = Duration.ZERO;
            for (var kind : SwitchingProgram.KINDS) {
                var all = List.copyOf(queue(library, kind));
                for (int i = 1; i < all.size(); i++) {
                    var wait =
                            Duration.between(all.get(i - 1).time(), all.get(i).time());
                    if (all.get(i).time().isAfter(since) && wait.compareTo(longest) > 0) {
                        longest = wait;
                        waits.put(library, wait.toMillis() + " ms (" + kind + ")");
                    }
                }
            }
        }
        return waits.toString();
    }

    /// Checks that since this time no write has failed, and no record or job was lost or repeated.
    public void checkSwitches(WeirlogClient primary, Instant since) {
        for (var library : running.keySet()) {
            findings.check(() -> assertEquals(List.of(), failures(library, since), library));
            for (var kind : List.of("sent", "read", "followed", "transferred", "put", "done")) {
                findings.check(() -> assertEquals(List.of(), missteps(library, kind, since), library + " " + kind));
            }
            checkStored(primary, library, _ -> false);
        }
    }

    private List<String> failures(String library, Instant since) {
        return queue(library, "failed").stream()
                .filter(one -> one.time().isAfter(since))
                .map(Report::line)
                .toList();
    }

    /// Returns the numbers that are repeated or out of order. Jobs have no order.
    private List<String> missteps(String library, String kind, Instant since) {
        var found = new ArrayList<String>();
        var seen = new HashSet<Integer>();
        int last = -1;
        for (var report : queue(library, kind)) {
            var isRight = seen.add(report.number()) && (kind.equals("done") || report.number() == last + 1);
            if (!isRight && report.time().isAfter(since)) {
                found.add(report.number() + " after " + last + " at " + report.time());
            }
            last = report.number();
        }
        return found;
    }

    /// Checks that a failover has lost only what was acknowledged in this time, and has torn and skipped nothing.
    public void checkFailover(WeirlogClient primary, Range<Instant> uncopied) {
        for (var library : running.keySet()) {
            checkStored(primary, library, uncopied);
            // A write may also fail for certain, if no broker accepts a connection.
            findings.check(() -> WRITES.forEach((suffix, kind) -> {
                var refused = new TreeSet<>(numbers(
                        library, "failed", one -> one.line().matches("(?s)failed " + kind + " \\d+ (?!UNKNOWN ).*")));
                refused.retainAll(stored(primary, library + suffix));
                assertEquals(Set.of(), refused, "refused, but stored in " + library + suffix);
            }));
        }
    }

    /// Returns the acknowledged records that a failover has lost, by their topics.
    public Map<String, Set<Integer>> lost() {
        return lost;
    }

    private void checkStored(WeirlogClient primary, String library, Predicate<Instant> mayBeLost) {
        WRITES.forEach((suffix, kind) -> findings.check(() -> {
            var topic = library + suffix;
            var missing = new ArrayList<>(queue(library, kind));
            // A transaction's records become readable shortly after its acknowledgement.
            await(() -> topic + " has " + missing, () -> {
                var stored = stored(primary, topic);
                assertEquals(stored.stream().sorted().distinct().toList(), stored, "doubled or reordered in " + topic);
                missing.removeIf(one -> stored.contains(one.number())
                        || lost.getOrDefault(topic, Set.of()).contains(one.number()));
                return missing.stream().map(Report::time).allMatch(mayBeLost);
            });
            missing.forEach(
                    one -> lost.computeIfAbsent(topic, _ -> new TreeSet<>()).add(one.number()));
        }));
        findings.check(() -> assertFollows(primary, library + "-debits", library + "-credits"));
        findings.check(() -> assertFollows(primary, library + "-records", library + "-copies"));
        Map.of("read", "-records", "followed", "-records", "done", "")
                .forEach((kind, suffix) -> findings.check(() -> {
                    var left = new TreeSet<>(stored(primary, library + suffix));
                    await(() -> library + " has " + kind + " " + left, () -> {
                        numbers(library, kind, _ -> true).forEach(left::remove);
                        return left.isEmpty();
                    });
                }));
    }

    /// Asserts that the second topic gets exactly the records of the first. Both still grow.
    private static void assertFollows(WeirlogClient client, String first, String second) {
        var wanted = stored(client, first);
        await(second + " is as long as " + first, () -> {
            var found = stored(client, second);
            IntStream.range(0, Math.min(wanted.size(), found.size()))
                    .forEach(at -> assertEquals(wanted.get(at), found.get(at), "record " + at + " of " + second));
            return found.size() >= wanted.size();
        });
    }

    /// Returns the committed numbers of a topic.
    public static List<Integer> stored(WeirlogClient client, String topic) {
        return Records.committed(client, topic).stream()
                .map(record -> Integer.valueOf(record.valueText().orElseThrow()))
                .toList();
    }

    @Override
    public void close() {
        running.values().forEach(SwitchingProgram::close);
    }
}
