package io.weirlog.pool;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Decides which class starts next.
final class Schedule {
    private final Tier tier;
    private final int processors;
    private final List<TestClass> waiting;
    private final List<TestClass> running = new ArrayList<>();

    Schedule(Tier tier, int processors, List<TestClass> classes) {
        this.tier = tier;
        this.processors = processors;
        this.waiting = new ArrayList<>(classes);
    }

    /// Returns a class that may start now, and counts it as running.
    ///
    /// @param warmModules the modules that have an idle JVM
    /// @param hasIdleTime whether the running classes leave the processors idle
    Optional<TestClass> start(Collection<String> warmModules, boolean hasIdleTime) {
        Optional<TestClass> next = switch (tier) {
            case NAMED -> waiting.stream().findFirst().filter(_ -> running.isEmpty());
            case LONG -> waiting.stream().findFirst().filter(this::fitsBesideTheRunning);
            case QUICK, SLOW ->
                running.size() < (hasIdleTime ? 4 : 2) * processors ? mostUrgent(warmModules) : Optional.empty();
        };
        next.ifPresent(waiting::remove);
        next.ifPresent(running::add);
        return next;
    }

    void ended(TestClass test, boolean repeat) {
        running.remove(test);
        if (repeat) {
            waiting.addFirst(test);
        }
    }

    /// Drops the waiting classes, except these.
    void keepOnly(Collection<TestClass> classes) {
        waiting.retainAll(classes);
    }

    /// Returns whether a JVM of this module can still be used. Each long class has its own.
    boolean needs(String module) {
        return tier != Tier.LONG
                && waiting.stream().anyMatch(test -> test.module().equals(module));
    }

    boolean isDone() {
        return waiting.isEmpty() && running.isEmpty();
    }

    private boolean fitsBesideTheRunning(TestClass test) {
        return running.isEmpty()
                || (running.size() < processors
                        && !test.needsTheMachine()
                        && !running.getFirst().needsTheMachine());
    }

    /// A new JVM needs seconds to load and compile a node, so a warm one goes first. Otherwise the module with the most
    /// work for each of its JVMs gets another one. Heavy classes start early, so that none ends alone.
    private Optional<TestClass> mostUrgent(Collection<String> warmModules) {
        var work = waiting.stream().collect(groupingBy(TestClass::module, summingDouble(TestClass::weight)));
        running.forEach(test -> work.computeIfPresent(test.module(), (_, weight) -> weight / 3));
        return waiting.stream()
                .max(comparing((TestClass test) -> warmModules.contains(test.module()))
                        .thenComparingDouble(test -> work.getOrDefault(test.module(), 0.0))
                        .thenComparingInt(TestClass::weight));
    }
}
