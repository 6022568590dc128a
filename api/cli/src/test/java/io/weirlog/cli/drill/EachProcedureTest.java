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
            List.of("guides/backups.md", "guides/controllers.md", "guides/disks.md", "guides/operations.md", "runbooks/recovery.md");

    private static final Set<String> NO_RECOVERY = Set.of(
            "guides/backups.md#verifying-a-backup", // EachObjectTest
            "guides/controllers.md#how-a-quorum-begins",
            "guides/controllers.md#adding-and-removing",
            "guides/controllers.md#elections",
            "guides/disks.md#data-directories",
            "guides/disks.md#cordons",
            "guides/disks.md#emptying-a-disk",
            "guides/disks.md#scrubbing",
            "guides/disks.md#the-trash", // UndoTest
            "guides/disks.md#recovery",
            "guides/operations.md#measuring-a-cluster",
            "guides/operations.md#checking-a-change", // CheckChangeTest
            "guides/operations.md#moving-partitions",
            "guides/operations.md#stopping-a-node", // PlannedStopTest
            "guides/operations.md#health",
            "guides/operations.md#a-wrong-clock",
            "guides/operations.md#logs",
            "guides/operations.md#log-levels",
            "guides/operations.md#looking-into-a-node",
            "runbooks/recovery.md#readers-go-back-to-the-fork"); // OlderMetadataTest

    /// The cluster recovers once the cause is gone. The named tests show that with real nodes.
    private static final Set<String> NO_PROCEDURE = Set.of(
            "guides/controllers.md#when-its-log-cannot-be-written", // MetadataDiskFullTest
            "guides/disks.md#a-disk-hangs", // FrozenDiskTest
            "guides/disks.md#a-disk-fills-up", // DiskFullTest
            "guides/operations.md#broken-links-and-slow-brokers", // ClosedPortTest
            "guides/operations.md#a-broker-that-is-cut-off", // BrokenLinkTest
            "guides/operations.md#without-controllers"); // ControllersAwayTest

    /// `LostMetadataTest` of `deploy` runs every command of these sections.
    private static final Set<String> ON_PROCESSES = Set.of(
            "guides/controllers.md#when-most-controllers-are-lost-for-good", "guides/controllers.md#when-lost-controllers-return");

    @Test
    void hasADrill() throws Exception {
        var drilled = new TreeMap<String, Set<String>>();
        for (var drill : drills()) {
            var section = Section.at(drill.of());
            var commands = drilled.computeIfAbsent(drill.of(), _ -> new HashSet<>());
            Stream.of(drill.runs()).map(section::command).forEach(commands::add);
        }
        var links = new TreeSet<>(drilled.keySet());
        links.add("guides/transactions.md#after-an-unclean-election");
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
