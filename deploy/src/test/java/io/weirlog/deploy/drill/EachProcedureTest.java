package io.weirlog.deploy.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.drill.DrillBase;
import io.weirlog.cli.drill.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests follow the procedures of the runbooks and of the guides to recovery. A section has a procedure if it has
/// numbered steps or a `sh` block, or mentions a command that no drill runs.
class EachProcedureTest {
    private static final Path RUNBOOKS = Section.DOCS.resolve("runbooks");
    private static final List<String> GUIDES =
            List.of("guides/backups.md", "guides/monitoring.md", "guides/scaling.md");

    /// These sections of the runbook on disks need a small disk. [#DISK_FULL_TEST] runs their blocks there.
    private static final List<String> FULL_DISK =
            List.of("a-disk-is-full", "add-space", "delete-old-records", "lower-the-retention", "delete-a-topic");

    private static final Path DISK_FULL_TEST = Path.of("src/test/java/io/weirlog/deploy/DiskFullTest.java");

    /// These sections of the guides describe daily work, and recover from nothing.
    private static final Set<String> NO_RECOVERY = Set.of(
            "guides/backups.md#",
            "guides/backups.md#stores",
            "guides/backups.md#keeping-less-on-the-disks", // DevArchiveTest
            "guides/backups.md#verifying-a-backup", // EachObjectTest
            "guides/backups.md#checkpoints",
            "guides/monitoring.md#health",
            "guides/monitoring.md#finding-out-why",
            "guides/monitoring.md#the-canary", // CanaryCommandTest
            "guides/monitoring.md#logs",
            "guides/monitoring.md#looking-into-a-node",
            "guides/monitoring.md#measuring-a-cluster", // BenchCommandsTest
            "guides/scaling.md#adding-brokers", // ScalingTest
            "guides/scaling.md#removing-brokers", // ScalingTest
            "guides/scaling.md#rebalancing",
            "guides/scaling.md#moving-partitions",
            "guides/scaling.md#cordons", // DiskCommandsTest
            "guides/scaling.md#checking-a-change", // CheckChangeTest
            "guides/scaling.md#controllers",
            "guides/scaling.md#emptying-a-disk"); // DiskCommandsTest

    @Test
    void hasADrill() throws Exception {
        var drilled = commandsThatRun();
        var all = drilled.values().stream().flatMap(Set::stream).toList();
        var links = new TreeSet<>(drilled.keySet());
        for (var page : Stream.concat(GUIDES.stream(), runbooks().stream()).toList()) {
            for (var section : Section.allOf(page)) {
                if (hasProcedure(section, all)) {
                    links.add(section.link());
                }
            }
        }
        for (var link : NO_RECOVERY) {
            assertTrue(links.remove(link), link + " has no procedure");
            assertFalse(drilled.containsKey(link), link + " has a drill, and needs no exception");
        }

        var missing = new ArrayList<String>();
        for (var link : links) {
            var commands = drilled.get(link);
            if (commands == null) {
                missing.add(link);
                continue;
            }
            Section.at(link).commands().stream()
                    .filter(command -> !isAmong(command, commands) && !isName(command, all))
                    .forEach(command -> missing.add(link + ": weirlog " + command));
        }
        assertEquals(List.of(), missing, "without a drill");
    }

    @Test
    void theOutputOfEachBlockOfTheRunbooksIsCompared() throws Exception {
        var compared = comparedSections();
        var missing = new ArrayList<String>();
        var count = 0;
        for (var page : runbooks()) {
            for (var section : Section.allOf(page)) {
                var blocks = section.blocks();
                count += blocks.size();
                if (!compared.contains(section.link())) {
                    blocks.forEach(block -> missing.add(section.link() + ": " + block.text()));
                }
            }
        }
        assertEquals(List.of(), missing, "without a drill that has withOutput");
        assertTrue(count > 100, "only " + count + " blocks were found");
    }

    @Test
    void commandsInOutputDoNotCount() {
        var section = new Section("page.md#steps", """
                1. Run `weirlog cluster health`, and then:

                   ```sh
                   weirlog explain cluster
                   ```

                   ```text
                   to do: Run `weirlog archive check`.
                     weirlog broker describe 3
                   ```
                """);
        assertEquals(List.of("cluster health", "explain cluster"), section.commands());
    }

    private static boolean hasProcedure(Section section, List<String> drilled) throws IOException {
        return section.text().contains("\n1. ")
                || !section.blocks().isEmpty()
                || section.commands().stream()
                        .anyMatch(command -> !isAmong(command, drilled) && !isName(command, drilled));
    }

    /// A word in capitals, such as `ID`, stands for any value.
    private static boolean isAmong(String command, Collection<String> drilled) {
        var expression =
                Stream.of(command.split("\\b[A-Z]+\\b", -1)).map(Pattern::quote).collect(Collectors.joining("\\S+"));
        return drilled.stream().anyMatch(Pattern.compile(expression).asMatchPredicate());
    }

    /// The prose may give only the name of a command that a drill runs with arguments.
    private static boolean isName(String command, List<String> drilled) {
        return command.matches("[a-z-]+( [a-z-]+)?")
                && drilled.stream().anyMatch(line -> line.startsWith(command + " "));
    }

    /// Returns the commands that tests run, by the links of the sections that these tests follow.
    private static Map<String, Set<String>> commandsThatRun() throws IOException {
        var drilled = new TreeMap<String, Set<String>>();
        for (var drill : DeclaredDrill.all()) {
            var section = Section.at(drill.of());
            var commands = drilled.computeIfAbsent(drill.of(), _ -> new HashSet<>());
            drill.runs().stream().map(section::command).forEach(commands::add);
        }
        for (var link : comparedSections()) {
            var commands = drilled.computeIfAbsent(link, _ -> new HashSet<>());
            Section.at(link).blocks().forEach(block -> commands.add(block.text().replaceFirst(Section.PROGRAM, "")));
        }
        return drilled;
    }

    /// Returns the links of the sections whose blocks a test runs, and compares with their output.
    private static Set<String> comparedSections() throws IOException {
        var links = new TreeSet<String>();
        DeclaredDrill.all().stream()
                .filter(DeclaredDrill::withOutput)
                .map(DeclaredDrill::of)
                .forEach(links::add);
        var source = Files.readString(DISK_FULL_TEST);
        assertTrue(source.contains("runbooks/disk.md") && source.contains(".assertPrinted("));
        for (var section : FULL_DISK) {
            assertTrue(source.contains('"' + section + '"'), section);
            links.add("runbooks/disk.md#" + section);
        }
        return links;
    }

    private static List<String> runbooks() throws IOException {
        return DrillBase.find(RUNBOOKS, "*.md").stream()
                .map(page -> "runbooks/" + RUNBOOKS.relativize(page))
                .toList();
    }
}
