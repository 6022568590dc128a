package io.weirlog.kafka;

import io.weirlog.kafka.Connections.Layout;
import io.weirlog.kafka.KnownDifferences.Difference;
import io.weirlog.kafka.SchemaRequest.Edge;
import io.weirlog.kafka.Script.Step;
import io.weirlog.kafka.Session.Outcome;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;

/// Runs scripts against Kafka and Weirlog, and collects the differences.
///
/// Each run has names of its own. It ends once an edge value may have changed either broker, so that one difference
/// cannot cause others.
final class Comparison {
    private static final int DRAWS = 500;
    private static final int NAMES_TRIED_MAX = 5_000;

    private final RealKafka kafka;
    private final IntUnaryOperator weirlogPorts;
    private final List<Step> cleanUp;
    private final FilledFields filled;
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private final Set<String> covered = ConcurrentHashMap.newKeySet();
    private final Map<Difference, String> differences = new ConcurrentHashMap<>();

    private record Variant(Edge edge, int version) {}

    /// @param weirlogPorts by node id
    /// @param cleanUp ends each run that has a topic of its own
    Comparison(RealKafka kafka, IntUnaryOperator weirlogPorts, List<Step> cleanUp, FilledFields filled) {
        this.kafka = kafka;
        this.weirlogPorts = weirlogPorts;
        this.cleanUp = cleanUp;
        this.filled = filled;
    }

    /// The number of requests whose answers were compared.
    long requests() {
        return requests.get();
    }

    boolean covers(String api, int version) {
        return covered.contains(api + " " + version);
    }

    /// Each with an example.
    Map<Difference, String> differences() {
        return differences;
    }

    /// Runs the script until each step was sent in each of its versions.
    void inAllVersions(Script script) throws IOException {
        var passes = script.steps().stream()
                .mapToInt(step -> step.versions().size())
                .max()
                .orElse(0);
        for (int pass = 0; pass < passes; pass++) {
            var rank = pass;
            try (var run = new Run(script)) {
                run.ordinary(
                        script.steps(),
                        step -> step.versions().get(rank % step.versions().size()));
            }
        }
    }

    /// Runs the script in its newest versions over pooled and separate connections. All other runs share one.
    void inOtherLayouts(Script script) throws IOException {
        for (var layout : List.of(Layout.POOLED, Layout.SEPARATE)) {
            if (layout == Layout.POOLED ? !script.logsIn() : script.hasSeveralClients()) {
                try (var run = new Run(script, layout)) {
                    run.ordinary(script.steps(), step -> step.versions().getLast());
                }
            }
        }
    }

    /// Sends the edge values of each varied step, in the state that the steps before it leave.
    /// Requests that read get each value in all versions, and others in a random one.
    void withEdges(Script script, Random random) throws IOException {
        for (int at = 0; at < script.steps().size(); at++) {
            var step = script.steps().get(at);
            var left = new ArrayDeque<>(variants(step, random));
            while (!left.isEmpty()) {
                try (var run = new Run(script)) {
                    run.ordinary(script.steps().subList(0, at), any(random));
                    var variant = left.remove();
                    while (run.leavesNoTrace(step, variant, random) && !left.isEmpty()) {
                        variant = left.remove();
                    }
                }
            }
        }
    }

    /// Sends the script's steps, and then a random sequence of its draws.
    void atRandom(Script script, Random random) throws IOException {
        try (var run = new Run(script)) {
            run.ordinary(script.steps(), any(random));
            for (int i = 0; i < DRAWS; i++) {
                var step = script.draws().get(random.nextInt(script.draws().size()));
                run.ordinary(List.of(step.drawn(random)), any(random));
            }
        }
    }

    /// Returns a run for whose names all the lookups find this node on both sides. The sides hash names differently.
    Run coordinatedBy(int node, List<Step> lookups, Script script) throws IOException {
        for (int tried = 0; tried < NAMES_TRIED_MAX; tried++) {
            var run = new Run(script);
            if (run.finds(node, lookups)) {
                return run;
            }
            run.disconnect();
        }
        throw new AssertionError("node " + node + " coordinates none of the names");
    }

    static ToIntFunction<Step> any(Random random) {
        return step -> step.versions().get(random.nextInt(step.versions().size()));
    }

    private static List<Variant> variants(Step step, Random random) {
        var versions = new LinkedHashMap<Edge, List<Integer>>();
        for (int version : step.varied() ? step.versions() : List.<Integer>of()) {
            for (var edge : SchemaRequest.edges(step.api(), version, step.values())) {
                versions.computeIfAbsent(edge, _ -> new ArrayList<>()).add(version);
            }
        }
        var variants = new ArrayList<Variant>();
        versions.forEach((edge, all) -> {
            if (step.reads()) {
                all.forEach(version -> variants.add(new Variant(edge, version)));
            } else {
                variants.add(new Variant(edge, all.get(random.nextInt(all.size()))));
            }
        });
        Collections.shuffle(variants, random);
        return variants;
    }

    /// One run of a script against both brokers.
    final class Run implements AutoCloseable {
        private final Script script;
        private final Layout layout;
        private final Membership members = new Membership();
        private final Session ofKafka;
        private final Session ofWeirlog;
        private final boolean ownsTopic;

        Run(Script script) {
            this(script, Layout.SHARED);
        }

        private Run(Script script, Layout layout) {
            this.script = script;
            this.layout = layout;
            var own = "e" + runs.incrementAndGet();
            ownsTopic = script.steps().stream().anyMatch(step -> step.api().name.equals("CreateTopics"))
                    && !script.name().equals("set-up");
            var topic = ownsTopic ? own + "-topic" : "shared";
            ofKafka = new Session(
                    new Variables(own, topic),
                    new Connections(layout, node -> kafka.port(node, script.logsIn())),
                    kafka::awaitMetadata);
            ofWeirlog = new Session(new Variables(own, topic), new Connections(layout, weirlogPorts), () -> {});
        }

        void ordinary(List<Step> steps, ToIntFunction<Step> versions) throws IOException {
            for (var step : steps) {
                var version = versions.applyAsInt(step);
                if (step.waits()) {
                    ofKafka.begin(step, version);
                    ofWeirlog.begin(step, version);
                } else {
                    compareOrdinary(
                            ofKafka.ask(step, version, Optional.empty()),
                            ofWeirlog.ask(step, version, Optional.empty()));
                }
                while (step.wakes() && ofKafka.isWaiting()) {
                    compareOrdinary(ofKafka.finishOrRepeat(), ofWeirlog.finish());
                }
            }
        }

        private void compareOrdinary(Outcome expected, Outcome actual) {
            compare(expected, actual, expected.step().text());
            // A single node always has its preferred leaders.
            if (expected.answer().errors().matches("NONE|ELECTION_NOT_NEEDED")) {
                filled.add(expected, members.apply(expected));
            }
        }

        /// Sends each step to its nodes: in all versions if it reads or is varied, and otherwise in the newest.
        void inCluster(List<Step> steps) throws IOException {
            for (var written : steps) {
                var all = written.versions();
                for (var step : written.atEachNode()) {
                    for (int version : step.reads() || step.varied() ? all : List.of(all.getLast())) {
                        ordinary(List.of(step), _ -> version);
                    }
                }
            }
        }

        private boolean finds(int node, List<Step> lookups) throws IOException {
            for (var step : lookups) {
                for (var side : List.of(ofKafka, ofWeirlog)) {
                    var answer = side.ask(step, step.versions().getFirst(), Optional.empty())
                            .answer();
                    if (!Integer.toString(node).equals(answer.firstValues().get("node_id"))) {
                        return false;
                    }
                }
            }
            return true;
        }

        /// Returns whether both brokers are as they were.
        private boolean leavesNoTrace(Step step, Variant variant, Random random) throws IOException {
            var edge = variant.edge().toString();
            var errors = compare(step, variant.version(), Optional.of(variant.edge()), step.text() + " " + edge);
            if (step.reads()) {
                return true;
            }
            if (errors.equals(List.of("NONE", "NONE"))) {
                for (var probe : script.probes()) {
                    var request = "after=" + step.api().name + " " + step.text() + " " + edge;
                    compare(probe, any(random).applyAsInt(probe), Optional.empty(), request);
                }
            }
            // These requests can change a session, or abort a transaction, even if they are refused.
            return !step.api().name.matches("Sasl.*|InitProducerId|ShareFetch|ShareAcknowledge")
                    && errors.stream().noneMatch(error -> error.matches("NONE|MEMBER_ID_REQUIRED"));
        }

        /// Returns the errors of both brokers.
        private List<String> compare(Step step, int version, Optional<Edge> edge, String request) throws IOException {
            var expected = ofKafka.ask(step, version, edge);
            var actual = ofWeirlog.ask(step, version, edge);
            compare(expected, actual, request);
            return List.of(expected.answer().errors(), actual.answer().errors());
        }

        private void compare(Outcome expected, Outcome actual, String request) {
            var api = expected.step().api().name;
            requests.incrementAndGet();
            covered.add(api + " " + expected.version());
            expected.answer()
                    .differences(actual.answer())
                    .forEach((answer, example) -> differences.putIfAbsent(
                            new Difference(api, ("script=" + script.name() + " " + request).strip(), answer),
                            "version " + expected.version() + " " + layout + " " + example));
        }

        void disconnect() throws IOException {
            ofKafka.close();
            ofWeirlog.close();
        }

        @Override
        public void close() throws IOException {
            for (var step : ownsTopic ? cleanUp : List.<Step>of()) {
                ofKafka.ask(step, step.versions().getFirst(), Optional.empty());
                ofWeirlog.ask(step, step.versions().getFirst(), Optional.empty());
            }
            disconnect();
        }
    }
}
