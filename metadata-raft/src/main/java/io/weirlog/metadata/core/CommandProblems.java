package io.weirlog.metadata.core;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects all problems of one command, so that the sender can correct them at once.
///
/// The messages become part of the replicated state. Format numbers with `%s`, because `%d` uses the digits of the
/// default locale, which may differ between voters.
final class CommandProblems {
    private final List<String> messages = new ArrayList<>();
    private Optional<RejectReason> first = Optional.empty();
    private boolean mayPass = true;

    @FormatMethod
    void add(RejectReason reason, String message, Object... arguments) {
        mayPass = false;
        addPassing(reason, message, arguments);
    }

    /// Adds a transient problem, which may resolve itself.
    @FormatMethod
    void addPassing(RejectReason reason, String message, Object... arguments) {
        if (first.isEmpty()) {
            first = Optional.of(reason);
        }
        messages.add(String.format(message, arguments));
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /// Returns a rejection that lists all problems, if any. Its text is truncated, because it is cached for retries.
    Optional<MetadataReply.Rejected> rejection() {
        return first.map(reason -> new MetadataReply.Rejected(reason, bounded(String.join("; ", messages))));
    }

    /// Returns the rejection as a decision, which is marked as transient if all problems are.
    Optional<Decision> refusal() {
        return rejection().map(rejected -> new Decision(List.of(), rejected, mayPass));
    }

    private static String bounded(String message) {
        int max = MetadataLimits.REJECT_MESSAGE_CHARS_MAX;
        if (message.length() <= max) {
            return message;
        }
        // Do not split a surrogate pair, because the result could not be encoded.
        int end = Character.isHighSurrogate(message.charAt(max - 2)) ? max - 2 : max - 1;
        return message.substring(0, end) + "…";
    }
}
