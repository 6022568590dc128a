package io.weirlog.server.explain;

import io.weirlog.v1.FindingKind;
import java.util.List;
import java.util.Map;

/// The text of a finding.
///
/// @param cause empty if it is unknown, or if `what` states it
/// @param commands for a shell
/// @param about the subject, for programs; see `weirlog.v1.Finding.about`
public record FindingText(
        FindingKind kind, String what, String cause, String remedy, List<String> commands, Map<String, String> about) {
    public FindingText {
        commands = List.copyOf(commands);
        about = Map.copyOf(about);
    }
}
