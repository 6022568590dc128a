package io.weirlog.cli;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import io.weirlog.scheduler.Scheduler;
import java.util.HashSet;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the classes of a node that repeat tasks. Methods match by name, which covers every kind of executor.
final class Schedules {
    private Schedules() {}

    /// Returns the classes that ask an executor or a [Timer] to repeat a task.
    static Set<String> periodic(JavaClasses classes) {
        return owners(accesses(classes)
                .filter(access -> access.getName().equals("scheduleAtFixedRate")
                        || access.getName().equals("scheduleWithFixedDelay")
                        || access.getTargetOwner().isEquivalentTo(Timer.class)));
    }

    /// Returns the classes with a method that delays a task without the [Scheduler], and reaches itself within its
    /// class.
    static Set<String> unguardedLoops(JavaClasses classes) {
        return owners(accesses(classes)
                .filter(access ->
                        Set.of("schedule", "trySchedule", "delayedExecutor").contains(access.getName()))
                .filter(access -> !access.getTargetOwner().equals(access.getOriginOwner()))
                .filter(access -> access.getOrigin().getMethodCallsFromSelf().stream()
                        .noneMatch(call -> call.getTargetOwner().isEquivalentTo(Scheduler.class)))
                .filter(access -> reaches(access.getOrigin(), access.getOrigin(), new HashSet<>())));
    }

    private static boolean reaches(JavaCodeUnit from, JavaCodeUnit goal, Set<JavaCodeUnit> seen) {
        return seen.add(from)
                && from.getAccessesFromSelf().stream()
                        .filter(access -> access.getTargetOwner().equals(goal.getOwner()))
                        .anyMatch(access -> access.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit next
                                && (next.equals(goal) || reaches(next, goal, seen)));
    }

    private static Stream<JavaAccess<?>> accesses(JavaClasses classes) {
        return classes.stream()
                .filter(one -> !one.getPackageName().startsWith("io.weirlog.client"))
                .flatMap(one -> one.getCodeUnitAccessesFromSelf().stream());
    }

    private static Set<String> owners(Stream<JavaAccess<?>> accesses) {
        return accesses.map(access -> access.getOriginOwner()
                        .getSourceCodeLocation()
                        .getSourceFileName()
                        .replace(".java", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
