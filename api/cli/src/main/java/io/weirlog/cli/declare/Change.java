package io.weirlog.cli.declare;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.WeirlogException;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/// The calls that remove some differences of one thing.
///
/// @param subject such as "topic orders"
/// @param differences a line for each, without the subject
public record Change(Step step, String subject, List<String> differences, Runnable calls) {
    /// The order of the changes. A right or a token is taken away only when its replacement works. Denials
    /// come first and go last, because one may limit the rules of another user or role.
    public enum Step {
        SCHEMA_LEVELS,
        SCHEMAS,
        QUOTAS,
        TOPICS,
        QUEUES,
        ROLES,
        ADD_DENIALS,
        ADD_RULES,
        GRANT_ROLES,
        ADD_LOGINS,
        REVOKE_ROLES,
        REMOVE_RULES,
        REMOVE_DENIALS,
        REVOKE_TOKENS
    }

    /// Makes the changes of each step concurrently. After a failure, it begins no further change.
    public static void makeAll(List<Change> changes) throws CommandFailed {
        var failures = new ConcurrentLinkedQueue<CommandFailed>();
        changes.stream()
                .collect(Collectors.groupingBy(Change::step, TreeMap::new, Collectors.toList()))
                .forEach((_, step) -> Declaration.concurrently(step, one -> failures.isEmpty() && one.make(failures)));
        var first = failures.peek();
        if (first != null) {
            throw first;
        }
    }

    private boolean make(Queue<CommandFailed> failures) {
        try {
            calls.run();
            return true;
        } catch (WeirlogException e) {
            var message = subject + ": " + e.getMessage()
                    + "; other changes may have been made, and the next run makes the rest";
            failures.add(new CommandFailed(message, e));
            return false;
        }
    }
}
