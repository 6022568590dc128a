package io.weirlog.kafka;

import io.weirlog.kafka.network.HandlerRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/// A sequence of ordinary requests of [DifferentialTest]. The heads of [#FILES] explain the notation.
///
/// @param lane scripts of one lane may share state, and run one after another
/// @param probes the requests that show what an accepted edge value has changed
/// @param draws the requests of which a random sequence follows the steps
record Script(String name, String lane, List<Step> steps, List<Step> probes, List<Step> draws) {
    static final List<Path> FILES = List.of(
            Path.of("src/test/resources/differential.txt"), Path.of("src/test/resources/differential-filled.txt"));

    private static final Pattern REQUEST = Pattern.compile("(\\w+)(?:@(\\d+)-(\\d+))?(\\*)?");
    private static final Pattern RANGE = Pattern.compile("(\\w+)=(-?\\d+)\\.\\.(\\d+)");
    private static final Pattern READING = Pattern.compile(
            "Describe.*|List.*|.*Describe|Fetch|OffsetFetch|Metadata|FindCoordinator|ApiVersions|OffsetFor.*");

    /// @param values of the fields, by name or by `parent.name`
    /// @param text the step as written, without versions
    /// @param varied whether the step is also sent with each edge value
    /// @param until what the answer must contain; the request is repeated until it does
    record Step(
            ApiKeys api,
            List<Integer> versions,
            Map<String, String> values,
            String text,
            boolean varied,
            String until) {
        /// Replaces each range by a number from it.
        Step drawn(Random random) {
            var drawn = new HashMap<>(values);
            RANGE.matcher(text)
                    .results()
                    .forEach(range -> drawn.put(
                            range.group(1),
                            Long.toString(random.nextLong(
                                    Long.parseLong(range.group(2)), Long.parseLong(range.group(3)) + 1))));
            return new Step(api, versions, drawn, text, varied, until);
        }

        /// The node that gets the request.
        String at() {
            return values.getOrDefault("at", "1");
        }

        /// Returns one step for each node that this one names.
        List<Step> atEachNode() {
            return Arrays.stream(at().split(",", -1))
                    .map(node -> {
                        var own = new HashMap<>(values);
                        own.put("at", node);
                        return new Step(api, versions, own, text.replace("at=" + at(), "at=" + node), varied, until);
                    })
                    .toList();
        }

        /// The client that sends the request.
        String client() {
            return values.getOrDefault("as", "a");
        }

        /// Whether the broker holds the answer back until a step that [#wakes] it.
        boolean waits() {
            return "yes".equals(values.get("waits"));
        }

        boolean wakes() {
            return "yes".equals(values.get("wakes"));
        }

        boolean mayBeRefused() {
            return "no".equals(values.get("retry"));
        }

        List<String> chosen() {
            return List.of(values.getOrDefault("chosen", "").split(",", -1));
        }

        boolean reads() {
            return READING.matcher(api.name).matches();
        }
    }

    static List<Script> load(HandlerRegistry served) throws IOException {
        var scripts = new LinkedHashMap<String, Script>();
        var defaults = new HashMap<String, String>();
        var current = new Script("", "", new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        var lines = new ArrayList<String>();
        for (var file : FILES) {
            lines.addAll(Files.readAllLines(file));
        }
        for (var line : lines) {
            var words = List.of(line.strip().split(" +", -1));
            var rest = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "", "#" -> {}
                case "default" -> defaults.putAll(values(rest));
                case "script" -> {
                    current = new Script(
                            rest.getFirst(), rest.getLast(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
                    scripts.put(current.name(), current);
                }
                case "use" ->
                    current.include(
                            Objects.requireNonNull(scripts.get(rest.getFirst()), line), rest.subList(1, rest.size()));
                case "probe" -> current.probes().add(step(rest, defaults, served));
                case "draw" -> current.draws().add(step(rest, defaults, served));
                default -> current.steps().add(step(words, defaults, served));
            }
        }
        return List.copyOf(scripts.values());
    }

    /// A login belongs to its connection.
    boolean logsIn() {
        return name.endsWith("login");
    }

    boolean hasSeveralClients() {
        return steps.stream().map(Step::client).distinct().count() > 1;
    }

    private void include(Script other, List<String> overrides) {
        for (var step : other.steps()) {
            var values = new HashMap<>(step.values());
            values.putAll(values(overrides));
            var text = (step.text() + " " + String.join(" ", overrides)).strip();
            steps.add(new Step(step.api(), step.versions(), values, text, false, step.until()));
        }
    }

    private static Step step(List<String> words, Map<String, String> defaults, HandlerRegistry served) {
        var head = REQUEST.matcher(words.getFirst());
        if (!head.matches()) {
            throw new IllegalArgumentException("no request: " + words);
        }
        var api = Arrays.stream(ApiKeys.values())
                .filter(key -> key.name.equals(head.group(1)))
                .findFirst()
                .orElseThrow();
        var row = served.find(api.id).orElseThrow();
        var versions = head.group(2) == null
                ? IntStream.rangeClosed(row.minVersion(), row.maxVersion())
                : IntStream.rangeClosed(Integer.parseInt(head.group(2)), Integer.parseInt(head.group(3)));
        var own = words.subList(1, words.size());
        var values = new HashMap<>(defaults);
        values.putAll(values(own));
        var until = values.getOrDefault("until", "").replace(':', '=').replace('~', ' ');
        return new Step(api, versions.boxed().toList(), values, String.join(" ", own), head.group(4) != null, until);
    }

    private static Map<String, String> values(List<String> words) {
        var values = new HashMap<String, String>();
        for (var word : words) {
            values.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
        }
        return values;
    }
}
