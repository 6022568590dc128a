package io.weirlog.cli.access;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.Access;
import io.weirlog.client.AccessRule;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/// Changes access rules or roles, and asks for confirmation if the caller would lose the right to change them.
final class AclChange {
    /// The broker's limit for one request.
    static final int RULES_PER_REQUEST = 1_000;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation, even if the change takes away your own right to change access"
                    + " rules.")
    private boolean yes;

    void make(Streams streams, Access access, List<AccessRule> remove, List<AccessRule> add) throws CommandFailed {
        for (int from = 0; from < remove.size(); from += RULES_PER_REQUEST) {
            var batch = remove.subList(from, Math.min(remove.size(), from + RULES_PER_REQUEST));
            make(streams, force -> access.alterRules(batch, List.of(), force));
        }
        for (int from = 0; from < add.size(); from += RULES_PER_REQUEST) {
            var batch = add.subList(from, Math.min(add.size(), from + RULES_PER_REQUEST));
            make(streams, force -> access.alterRules(List.of(), batch, force));
        }
    }

    /// @param change makes the change; its argument is the `force` flag
    void make(Streams streams, Consumer<Boolean> change) throws CommandFailed {
        try {
            change.accept(yes);
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_WOULD_LOCK_OUT) {
                throw e;
            }
            if (!Confirmation.ask(streams, "You will lose the right to change access rules. Continue?")) {
                throw new CommandFailed("nothing was changed: answer yes, or use --yes", e);
            }
            change.accept(true);
        }
    }

    static String text(List<AccessRule> rules) {
        return String.join(
                System.lineSeparator(),
                rules.stream().map(rule -> ErrorLines.oneLine(rule.toString())).toList());
    }
}
