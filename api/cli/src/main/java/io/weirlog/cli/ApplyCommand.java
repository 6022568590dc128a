package io.weirlog.cli;

import com.google.gson.Gson;
import io.grpc.Status;
import io.weirlog.cli.access.DeclaredAccess;
import io.weirlog.cli.access.DeclaredQuotas;
import io.weirlog.cli.declare.Change;
import io.weirlog.cli.declare.Declaration;
import io.weirlog.cli.declare.Section;
import io.weirlog.cli.declare.Target;
import io.weirlog.cli.queue.DeclaredQueues;
import io.weirlog.cli.schema.DeclaredSchemas;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.topic.DeclaredTopics;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.input.Lookalikes;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Make a cluster's topics, queues, schemas, roles, users and quotas match a file.",
            "The command checks the whole file, prints each difference, and then makes the changes. It deletes no"
                    + " topic, queue, schema or user. If the file has a fault, it changes nothing and exits with 2."
        })
final class ApplyCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = "A YAML file, or - for standard input. Several files count as one.")
    private List<Path> files = List.of();

    @Option(names = "--check", description = "Change nothing, and exit with 1 if the cluster differs from the file.")
    private boolean check;

    @Option(names = "--dry-run", description = "Like --check, but exit with 0 if the changes could be made.")
    private boolean dryRun;

    @Option(names = "--offline", description = "Check only the file, without a cluster.")
    private boolean offline;

    @Option(names = "--export", description = "Print the cluster as such a file, without its tokens and passwords.")
    private boolean export;

    @Option(names = "--skip-secrets", description = "Do not read token-files and password-file, and change no login.")
    private boolean skipSecrets;

    @Option(
            names = "--standby",
            description = "Treat a cluster that is not paired yet as a standby, so that it stays empty for its mirror.")
    private boolean standby;

    @Override
    public Integer call() throws CommandFailed {
        if (Stream.of(check, dryRun, offline, export).filter(given -> given).count() > 1) {
            throw usageError("give only one of --check, --dry-run, --offline and --export");
        }
        if (export != files.isEmpty()) {
            throw usageError("give either FILE or --export");
        }
        if (export) {
            return export();
        }
        var declaration = new Declaration(files, streams().in(), sections());
        if (declaration.isEmpty() && declaration.faults().isEmpty()) {
            streams().report("warning: the file declares nothing");
        }
        if (offline || !declaration.faults().isEmpty()) {
            return report(declaration.faults());
        }
        try (var client = bootstrap.client()) {
            var target = Target.of(client, standby, check, streams());
            if (target.isStandby()) {
                streams().report("notice: this cluster is no primary, so only users with per-site: true apply here");
            }
            var changes = declaration.compare(target);
            // For --check, a difference that cannot be undone is drift like any other.
            var refusals = declaration.faults();
            return refusals.isEmpty() || check ? make(changes, refusals) : report(refusals);
        }
    }

    private SequencedMap<String, Section> sections() {
        var topics = new DeclaredTopics();
        var quotas = new DeclaredQuotas(topics.partitions());
        var access = new DeclaredAccess(bootstrap, skipSecrets, quotas);
        var sections = new LinkedHashMap<String, Section>();
        sections.put("topics", topics);
        sections.put("queues", new DeclaredQueues());
        sections.put("schemas", new DeclaredSchemas());
        sections.put("roles", access.new Roles());
        sections.put("users", access.new Users());
        sections.put("quotas", quotas);
        return sections;
    }

    private int report(List<String> faults) {
        faults.forEach(streams()::report);
        streams().err().println("found " + Quantities.count(faults.size(), "fault") + ", and changed nothing");
        return faults.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    private int make(List<Change> changes, List<String> refusals) throws CommandFailed {
        refusals.forEach(streams()::report);
        var lines = changes.stream()
                .flatMap(change -> change.differences().stream().map(one -> change.subject() + ": " + one))
                .map(ErrorLines::oneLine)
                .toList();
        if (!lines.isEmpty() || output.json()) {
            print(
                    () -> String.join(System.lineSeparator(), lines),
                    () -> Json.object("differences", Json.strings(lines)));
            streams().out().flush();
        }
        int found = lines.size() + refusals.size();
        if (check || dryRun) {
            streams().err().println("found " + Quantities.count(found, "difference") + ", and changed nothing");
        } else {
            Change.makeAll(changes);
            streams().err().println("made " + Quantities.count(lines.size(), "change"));
        }
        return check && found > 0 ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private int export() throws CommandFailed {
        var document = new LinkedHashMap<String, Object>();
        Consumer<String> omitted = what -> streams().report("warning: left out " + what);
        // The export names no tokens, so applying it must not revoke them.
        document.put(Declaration.KEEP_TOKENS, true);
        try (var client = bootstrap.client()) {
            for (var section : sections().entrySet()) {
                try {
                    document.put(section.getKey(), section.getValue().export(client, omitted));
                } catch (WeirlogException e) {
                    if (e.code() == Status.Code.PERMISSION_DENIED) {
                        omitted.accept("the " + section.getKey() + ": " + e.getMessage());
                    } else if (e.code() != Status.Code.UNIMPLEMENTED) { // Such as a cluster without a registry.
                        throw e;
                    }
                }
            }
        }
        document.values().removeIf(Map.of()::equals);
        var style = new DumperOptions();
        // A file may have such a character only in quotes.
        style.setAllowUnicode(document.toString().chars().noneMatch(one -> Lookalikes.contains((char) one)));
        style.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        style.setDereferenceAliases(true);
        style.setSplitLines(false);
        style.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        print(() -> new Yaml(style).dump(document).replaceFirst("\n\\z", ""), () -> new Gson().toJsonTree(document));
        return ExitCode.OK;
    }
}
