package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.support.Streams;
import io.weirlog.kafka.share.GroupConfigs;
import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.config.ConfigKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.Test;

/// What pages and the contract's comments call by name is there under that name: keys, commands with their options,
/// metrics, and what errors carry.
class DocumentedNamesTest {
    private static final Path ROOT = Path.of("../..");

    /// Keys end so, and next to nothing else does.
    private static final Set<String> ENDS_OF_KEYS = Set.of("ms", "bytes", "enable");

    /// The Kafka port describes a broker under these names too.
    private static final Set<String> KAFKA_BROKER_CONFIGS = Set.of("message.max.bytes", "socket.request.max.bytes");

    private static final Pattern DOTTED =
            Pattern.compile("(?<![\\w./:*$\\\\-])([a-z][a-z0-9]*(?:\\.[a-z0-9]+)+)(?![\\w/(@:*-]|\\.[\\w*])");

    /// A call of `weirlog` up to whatever ends a command in a shell or in a sentence.
    private static final Pattern COMMAND =
            Pattern.compile("(?:^|[\\s`/(|])weirlog ([a-z][a-z-]*(?![\\w/.-])[^\\n`|;&<>]*)");

    private static final Pattern METER = Pattern.compile("\"(weirlog\\.[a-z0-9_.]+)\"");
    private static final Pattern METRIC = Pattern.compile("\\b(weirlog_[a-z_]*[a-z])\\b(?!\\.)");
    private static final String UNITS = "(_(total|seconds|bytes|max|count|sum|bucket))*";

    private static List<Path> files(String folder, String ending) throws IOException {
        try (var files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .filter(file -> !file.toString().matches(".*/(node_modules|target|adr)/.*"))
                    .toList();
        }
    }

    private static List<Path> pages() throws IOException {
        var pages = new ArrayList<>(files("docs", ".md"));
        // This page is generated from the commands, and would alone satisfy the count of the options that were seen.
        assertTrue(pages.remove(ROOT.resolve("docs/reference/commands.md")));
        pages.add(ROOT.resolve("README.md"));
        pages.addAll(files("api/examples", ".md"));
        pages.addAll(files("api/conformance", ".md"));
        return pages;
    }

    private static void eachMatch(Pattern pattern, Path file, Consumer<MatchResult> found) throws IOException {
        pattern.matcher(Files.readString(file).replaceAll("\\\\\\n *", ""))
                .results()
                .forEach(found);
    }

    @Test
    void keys() throws IOException {
        var known = new TreeSet<>(TopicConfigs.keys().keySet());
        known.addAll(LenientConfigs.keys().keySet());
        known.addAll(KAFKA_BROKER_CONFIGS);
        known.add(ConsumerConfig.FETCH_MIN_BYTES_CONFIG);
        known.add(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG);
        known.add(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG);
        known.add(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG);
        known.add(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG);
        known.add(ConsumerConfig.RECONNECT_BACKOFF_MS_CONFIG);
        known.add(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG);
        known.add("offset.flush.interval.ms"); // Of Kafka Connect's worker.

        GroupConfigs.keys().forEach(known::add);
        ConfigKeys.ALL.forEach(key -> known.add(key.name()));
        var texts = new ArrayList<>(pages());
        texts.addAll(files("proto/src/main/proto", ".proto"));
        for (var ending : List.of(".yaml", ".yml", ".sh", ".service", ".env")) {
            texts.addAll(files("deploy", ending));
        }
        var unknown = new TreeMap<String, Path>();
        var seen = new TreeSet<String>();
        for (var text : texts) {
            eachMatch(DOTTED, text, match -> {
                var name = match.group(1);
                var key = name.startsWith(ConfigKeys.TOPIC_DEFAULTS_PREFIX)
                        ? name.substring(ConfigKeys.TOPIC_DEFAULTS_PREFIX.length())
                        : name;
                if (known.contains(key)) {
                    seen.add(key);
                } else if (ENDS_OF_KEYS.contains(key.substring(key.lastIndexOf('.') + 1))) {
                    unknown.put(name, text);
                }
            });
        }
        assertEquals(Map.of(), unknown);
        assertTrue(seen.size() > 60, seen::toString);
    }

    @Test
    void commandsAndOptions() throws IOException {
        var all = Main.commandLine(Streams.ofProcess());
        var wrong = new TreeMap<String, Path>();
        var seen = new TreeSet<String>();
        for (var page : pages()) {
            eachMatch(COMMAND, page, match -> {
                var words = List.of(match.group(1).trim().split("[\\s=,.)]+", -1));
                var command = all;
                // The words after -- belong to another program.
                for (var word :
                        words.stream().takeWhile(one -> !one.equals("--")).toList()) {
                    var inner = command.getSubcommands().get(word);
                    if (inner != null) {
                        command = inner;
                    } else if (word.matches("--[a-z-]+")) {
                        var spec = command.getCommandSpec();
                        if (spec.findOption(word) == null
                                && !spec.negatedOptionsMap().containsKey(word)
                                && !word.equals("--help")) {
                            wrong.put(match.group(1), page);
                        }
                        seen.add(word);
                    }
                }
            });
        }
        assertEquals(Map.of(), wrong);
        assertTrue(seen.size() > 30, seen::toString);
    }

    /// Those of `metrics.md` are looked for at real nodes (`MetricNamesTest`).
    @Test
    void metrics() throws IOException {
        var meters = new TreeSet<String>();
        for (var module : List.of(
                "api/broker-core",
                "api/coordinator-runtime",
                "api/operations",
                "api/server",
                "api/mirror",
                "api/cli",
                "metadata-raft",
                "replication")) {
            for (var source : files(module + "/src/main/java", ".java")) {
                eachMatch(METER, source, match -> meters.add(match.group(1).replace('.', '_')));
            }
        }
        var unknown = new TreeMap<String, Path>();
        var seen = new TreeSet<String>();
        for (var page : files("docs", ".md")) {
            if (!page.endsWith("metrics.md")) {
                eachMatch(METRIC, page, match -> {
                    var name = match.group(1);
                    seen.add(name);
                    if (meters.stream().noneMatch(meter -> name.matches(meter + UNITS))) {
                        unknown.put(name, page);
                    }
                });
            }
        }
        assertEquals(Map.of(), unknown);
        assertTrue(seen.size() >= 3, seen::toString);
    }
}
