package io.weirlog.cli.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Each section of the recovery pages has a [Drill] that runs its commands, or a reason why it has none.
class EachProcedureTest {
    private static final List<String> PAGES =
            List.of("backups.md", "controllers.md", "disks.md", "operations.md", "recovery.md");

    private static final Set<String> NO_RECOVERY = Set.of(
            "backups.md#verifying-a-backup", // EachObjectTest
            "controllers.md#how-a-quorum-begins",
            "controllers.md#adding-and-removing",
            "controllers.md#elections",
            "disks.md#data-directories",
            "disks.md#cordons",
            "disks.md#emptying-a-disk",
            "disks.md#scrubbing",
            "disks.md#the-trash", // UndoTest
            "disks.md#recovery",
            "operations.md#measuring-a-cluster",
            "operations.md#checking-a-change", // CheckChangeTest
            "operations.md#moving-partitions",
            "operations.md#stopping-a-node", // PlannedStopTest
            "operations.md#health",
            "operations.md#a-wrong-clock",
            "operations.md#logs",
            "operations.md#log-levels",
            "operations.md#looking-into-a-node",
            "recovery.md#readers-go-back-to-the-fork"); // OlderMetadataTest

    /// The cluster recovers once the cause is gone. The named tests show that with real nodes.
    private static final Set<String> NO_PROCEDURE = Set.of(
            "controllers.md#when-its-log-cannot-be-written", // MetadataDiskFullTest
            "disks.md#a-disk-hangs", // FrozenDiskTest
            "disks.md#a-disk-fills-up", // DiskFullTest
            "operations.md#broken-links-and-slow-brokers", // ClosedPortTest
            "operations.md#a-broker-that-is-cut-off", // BrokenLinkTest
            "operations.md#without-controllers"); // ControllersAwayTest

    /// `LostMetadataTest` of `deploy` runs every command of these sections.
    private static final Set<String> ON_PROCESSES = Set.of(
            "controllers.md#when-most-controllers-are-lost-for-good", "controllers.md#when-lost-controllers-return");

    @Test
    void hasADrill() throws Exception {
        var drilled = new TreeMap<String, Set<String>>();
        for (var drill : drills()) {
            var section = Section.at(drill.of());
            var commands = drilled.computeIfAbsent(drill.of(), _ -> new HashSet<>());
            Stream.of(drill.runs()).map(section::command).forEach(commands::add);
        }
        var links = new TreeSet<>(drilled.keySet());
        links.add("transactions.md#after-an-unclean-election");
        for (var page : PAGES) {
            Section.allOf(page).forEach(section -> links.add(section.link()));
        }
        Stream.of(NO_RECOVERY, NO_PROCEDURE, ON_PROCESSES)
                .flatMap(Set::stream)
                .forEach(link -> assertTrue(links.remove(link), "the manual has no section " + link));

        var all = drilled.values().stream().flatMap(Set::stream).toList();
        var missing = new ArrayList<String>();
        for (var link : links) {
            var commands = drilled.get(link);
            if (commands == null) {
                missing.add(link);
                continue;
            }
            Section.at(link).commands().stream()
                    .filter(command -> !commands.contains(command) && !isMention(command, all))
                    .forEach(command -> missing.add(link + ": weirlog " + command));
        }
        assertEquals(List.of(), missing, "without a drill");
    }

    /// The prose may give only the name of a command that a drill runs with arguments.
    private static boolean isMention(String command, List<String> drilled) {
        return command.matches("[a-z-]+( [a-z-]+)?")
                && drilled.stream().anyMatch(line -> line.startsWith(command + " "));
    }

    private static List<Drill> drills() throws IOException, ClassNotFoundException {
        var drills = new ArrayList<Drill>();
        var sources = Path.of("src/test/java", Drill.class.getPackageName().replace('.', '/'));
        for (var file : DrillBase.find(sources, "*DrillsTest.java")) {
            var name = sources.relativize(file).toString().replace(".java", "");
            Stream.of(Class.forName(Drill.class.getPackageName() + "." + name).getDeclaredMethods())
                    .filter(method -> method.isAnnotationPresent(Test.class))
                    .forEach(method -> drills.addAll(List.of(method.getAnnotationsByType(Drill.class))));
        }
        return drills;
    }
}
