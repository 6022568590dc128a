package io.weirlog.server.explain.text;

import io.weirlog.v1.FindingKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The text of a finding.
///
/// @param cause empty if it is unknown, or if `what` states it
/// @param commands the shell commands that are suggested to the operator
/// @param about the subject, for programs; see `weirlog.v1.Finding.about`
/// @param warnings what each destructive command loses
public record FindingText(
        FindingKind kind,
        String what,
        String cause,
        String remedy,
        List<String> commands,
        Map<String, String> about,
        Map<String, String> warnings) {
    public FindingText {
        commands = List.copyOf(commands);
        about = Map.copyOf(about);
        warnings = Map.copyOf(warnings);
    }

    /// @param commands commands that lose no data
    FindingText(
            FindingKind kind,
            String what,
            String cause,
            String remedy,
            List<String> commands,
            Map<String, String> about) {
        this(kind, what, cause, remedy, commands, about, Map.of());
    }

    /// Adds a command that cannot be undone, after the harmless ones.
    FindingText withDestructive(String command, String warning) {
        var marked = new HashMap<>(warnings);
        marked.put(command, warning);
        var all = Stream.concat(commands.stream(), Stream.of(command)).toList();
        return new FindingText(kind, what, cause, remedy, all, about, marked);
    }
}
