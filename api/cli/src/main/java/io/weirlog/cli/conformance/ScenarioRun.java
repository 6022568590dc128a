package io.weirlog.cli.conformance;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.grpc.StatusRuntimeException;
import io.weirlog.cli.support.Json;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/// Runs one scenario with one driver.
final class ScenarioRun {
    private static final int ROUNDS_AFTERWARDS = 3;
    private static final long POLL_MILLIS = 200;
    private static final int POLL_RECORDS = 100;
    private static final Duration CLUSTER_CHANGE = Duration.ofSeconds(40);

    private final Scenario scenario;
    private final Driver driver;
    private final ScenarioContext scene;
    private final Rendezvous rendezvous;
    private final Duration commandDeadline;
    private final Template template;
    private final DeliveryCheck ledger = new DeliveryCheck();

    ScenarioRun(
            Scenario scenario, Driver driver, ScenarioContext scene, Rendezvous rendezvous, Duration commandDeadline) {
        this.scenario = scenario;
        this.driver = driver;
        this.scene = scene;
        this.rendezvous = rendezvous;
        this.commandDeadline = commandDeadline;
        this.template = new Template(scene::variable);
    }

    /// @throws DriverBroken if the driver cannot be used any more; the message says at which step
    ScenarioResult run() throws DriverBroken, InterruptedException {
        var missing = scenario.needs().filter(feature -> !driver.hasFeature(feature));
        if (missing.isPresent()) {
            return new ScenarioResult.Unsupported("the driver does not announce the feature " + missing.get());
        }
        int number = 0;
        var title = "the topic";
        try {
            scenario.topic().ifPresent(scene::create);
            for (var step : scenario.steps()) {
                number++;
                title = step.title();
                run(step);
            }
            return new ScenarioResult.Passed();
        } catch (StepFailed e) {
            return new ScenarioResult.Failed("step " + number + " (" + title + "): " + e.getMessage());
        } catch (UnsupportedByDriver e) {
            return new ScenarioResult.Unsupported(title + ": " + e.getMessage());
        } catch (DriverBroken e) {
            throw new DriverBroken("step " + number + " (" + title + "): the driver " + e.getMessage());
        } catch (WeirlogException | CompletionException | IllegalStateException | StatusRuntimeException e) {
            return new ScenarioResult.Failed(
                    "step " + number + " (" + title + "): the kit itself failed: " + e.getMessage());
        }
    }

    private void run(Step step) throws StepFailed, UnsupportedByDriver, DriverBroken, InterruptedException {
        switch (step) {
            case Step.Ask ask -> ask(ask);
            case Step.Poll poll -> poll(poll);
            case Step.Disturb disturb -> disturb(disturb);
            case Step.Meanwhile meanwhile -> meanwhile(meanwhile);
            case Step.SetFault(var fault) -> scene.faulty().set(fault);
            case Step.NoTokenLeaked() -> noTokenLeaked(scene.faulty().stranger());
            case Step.Write(int partition, var records) -> scene.write(partition, template.expand(records));
            case Step.DeleteBefore(long offset) -> scene.deleteBefore(offset);
            case Step.Log(var expected) -> log(template.expand(expected).getAsJsonArray());
        }
    }

    private void ask(Step.Ask ask) throws StepFailed, UnsupportedByDriver, DriverBroken, InterruptedException {
        var polling = Polling.every(Duration.ofMillis(20), ask.within());
        while (true) {
            var arguments = template.expand(ask.arguments()).getAsJsonObject();
            var answer = driver.ask(ask.command(), arguments, deadline(arguments));
            keepLedger(ask.command(), arguments, answer);
            var wrong = wrong(ask, answer);
            if (wrong.isEmpty()) {
                return;
            }
            if (polling.isOver()) {
                throw new StepFailed(wrong.get());
            }
            polling.pause();
        }
    }

    /// Describes how an answer differs from the step's expectation, or returns empty if it matches.
    private Optional<String> wrong(Step.Ask ask, JsonObject answer) {
        var error = Optional.ofNullable(answer.get("error")).orElse(JsonNull.INSTANCE);
        if (ask.fails().isPresent()) {
            return error.isJsonNull()
                    ? Optional.of("succeeded, and should have failed with "
                            + Expectation.brief(ask.fails().get()))
                    : Expectation.mismatch(template.expand(ask.fails().get()), error);
        }
        if (!error.isJsonNull()) {
            return Optional.of("failed: " + Expectation.brief(error));
        }
        return ask.expect().flatMap(expected -> Expectation.mismatch(template.expand(expected), answer));
    }

    private void keepLedger(String command, JsonObject arguments, JsonObject answer) throws StepFailed {
        if (!(arguments.get("consumer") instanceof JsonPrimitive name)) {
            return;
        }
        var consumer = name.getAsString();
        switch (command) {
            case "consume_open" ->
                ledger.opened(
                        consumer, arguments.get("group") instanceof JsonPrimitive group ? group.getAsString() : "");
            case "consume_next" -> ledger.took(consumer, answer);
            case "seek" -> ledger.moved(consumer);
            case "close" -> ledger.closed(consumer);
            default -> {} // Other commands deliver no records.
        }
    }

    private Duration deadline(JsonObject arguments) {
        long waits = 0;
        for (var name : new String[] {"wait_ms", "timeout_ms"}) {
            waits += arguments.get(name) instanceof JsonPrimitive millis ? millis.getAsLong() : 0;
        }
        return commandDeadline.plusMillis(waits);
    }

    private void poll(Step.Poll poll) throws StepFailed, UnsupportedByDriver, DriverBroken {
        int before = ledger.values().size();
        var expected = poll.expect()
                .map(values -> template.expand(values.expected()).getAsJsonArray())
                .orElse(new JsonArray());
        var order = poll.expect().map(Step.Values::order).orElse(Step.Order.EXACT);
        int wanted = poll.records().orElse(expected.size());
        var until = System.nanoTime() + poll.within().toNanos();
        while (count(order, before) < wanted || !ownsAsWanted(poll)) {
            if (System.nanoTime() - until >= 0) {
                throw new StepFailed("within " + poll.within().toMillis() + " ms came " + count(order, before)
                        + " records of " + wanted + owned(poll));
            }
            for (var consumer : poll.consumers()) {
                next(consumer, poll.commits(), order);
            }
        }
        if (poll.expect().isPresent()) {
            check(expected, valuesSince(before), order);
        }
    }

    private JsonArray valuesSince(int before) {
        return Json.array(ledger.values().subList(before, ledger.values().size()), value -> value);
    }

    private int count(Step.Order order, int before) {
        return order == Step.Order.REPEATS
                ? Multisets.once(valuesSince(before)).size()
                : ledger.values().size() - before;
    }

    private boolean ownsAsWanted(Step.Poll poll) {
        return poll.owned().entrySet().stream()
                .allMatch(wanted -> ledger.ownedBy(wanted.getKey()) == wanted.getValue());
    }

    private String owned(Step.Poll poll) {
        var text = new StringBuilder();
        poll.owned()
                .forEach((consumer, wanted) -> text.append("; ")
                        .append(consumer)
                        .append(" has ")
                        .append(ledger.ownedBy(consumer))
                        .append(" partitions of ")
                        .append(wanted));
        return text.toString();
    }

    private void next(String consumer, boolean commits, Step.Order order)
            throws StepFailed, UnsupportedByDriver, DriverBroken {
        var arguments = new JsonObject();
        arguments.addProperty("consumer", consumer);
        arguments.addProperty("max_records", POLL_RECORDS);
        arguments.addProperty("wait_ms", POLL_MILLIS);
        var answer = driver.ask("consume_next", arguments, deadline(arguments));
        succeeded("consume_next", answer);
        if (ledger.took(consumer, answer) > 0 && commits) {
            var commit = new JsonObject();
            commit.addProperty("consumer", consumer);
            var committed = driver.ask("commit", commit, commandDeadline);
            if (order != Step.Order.REPEATS) {
                succeeded("commit", committed); // With REPEATS a commit may fail, since redelivery is allowed.
            }
        }
    }

    private static void succeeded(String command, JsonObject answer) throws StepFailed {
        if (answer.has("error") && !answer.get("error").isJsonNull()) {
            throw new StepFailed(command + " failed: " + Expectation.brief(answer.get("error")));
        }
    }

    private static void check(JsonArray expected, JsonArray came, Step.Order order) throws StepFailed {
        Optional<String> wrong = switch (order) {
            case EXACT -> Expectation.mismatch(expected, came);
            case ANY -> Multisets.difference(expected, came);
            case REPEATS -> Multisets.difference(Multisets.once(expected), Multisets.once(came));
        };
        if (wrong.isPresent()) {
            throw new StepFailed("values: " + wrong.get());
        }
    }

    private static void noTokenLeaked(StrangeBroker stranger) throws StepFailed {
        await(stranger::wasCalled, "the client has tried the advertised address");
        var leak = stranger.callWithToken();
        if (leak.isPresent()) {
            throw new StepFailed("another cluster has got the token with " + leak.get());
        }
    }

    private void log(JsonArray expected) throws StepFailed {
        var records = scene.read();
        var values = !expected.isEmpty() && expected.get(0).isJsonPrimitive();
        var wrong = Expectation.mismatch(expected, values ? Records.values(records) : records);
        if (wrong.isPresent()) {
            throw new StepFailed("in the log: " + wrong.get());
        }
    }

    private void meanwhile(Step.Meanwhile meanwhile)
            throws StepFailed, UnsupportedByDriver, DriverBroken, InterruptedException {
        var over = new CompletableFuture<JsonElement>();
        Thread.ofVirtual().name("disturbance").start(() -> {
            try {
                disturb(meanwhile.disturb());
                over.complete(JsonNull.INSTANCE);
            } catch (StepFailed | InterruptedException | RuntimeException e) {
                over.completeExceptionally(e);
            }
        });
        while (!over.isDone()) {
            ask(meanwhile.repeated());
        }
        if (over.isCompletedExceptionally()) {
            throw new StepFailed(String.valueOf(over.exceptionNow().getMessage()));
        }
        for (int round = 0; round < ROUNDS_AFTERWARDS; round++) {
            ask(meanwhile.repeated());
        }
    }

    private void disturb(Step.Disturb disturb) throws StepFailed, InterruptedException {
        var cluster = scene.cluster();
        int broker = disturb.broker();
        switch (disturb.what()) {
            case KILL -> {
                rendezvous.meet(() -> cluster.kill(broker));
                await(() -> scene.isLedWithout(broker), "another broker leads the topic");
            }
            case STOP -> {
                rendezvous.meet(() -> cluster.stop(broker));
                await(() -> scene.isLedWithout(broker), "another broker leads the topic");
            }
            case START -> {
                rendezvous.meet(() -> cluster.start(broker));
                await(scene::isInSync, "all replicas are in sync again");
            }
        }
    }

    private static void await(BooleanSupplier condition, String what) throws StepFailed {
        var polling = Polling.every(Duration.ofMillis(50), CLUSTER_CHANGE);
        while (!condition.getAsBoolean()) {
            if (polling.isOver()) {
                throw new StepFailed(
                        "the cluster: timed out after " + CLUSTER_CHANGE.toSeconds() + " s waiting until " + what);
            }
            polling.pause();
        }
    }
}
