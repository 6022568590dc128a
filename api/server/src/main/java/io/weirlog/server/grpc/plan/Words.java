package io.weirlog.server.grpc.plan;

import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.Locale;

/// Figures and sentences as plans show them. [Units] has sizes and durations.
final class Words {
    private Words() {}

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /// Returns text such as `1 record` or `1,024 records`.
    static String count(long count, String thing) {
        return count(count, thing, thing + "s");
    }

    static String count(long count, String one, String many) {
        return number(count) + " " + (count == 1 ? one : many);
    }

    static String duration(com.google.protobuf.Duration duration) {
        return Units.showDuration(Duration.ofSeconds(duration.getSeconds(), duration.getNanos()));
    }

    /// Returns a config's value as a user would type it: `7d` for a `retention.ms` of 604800000.
    static String value(String key, String value) {
        if (!value.matches("[1-9][0-9]{0,17}")) {
            return value;
        }
        long amount = Long.parseLong(value);
        return key.endsWith(".ms")
                ? Units.showDuration(Duration.ofMillis(amount))
                : key.endsWith(".bytes") ? Units.showBytes(amount) : value;
    }

    /// Turns one of the broker's messages into a sentence. A key at its start keeps its case.
    static String sentence(String message) {
        var text = message.matches("(?s)[a-z]+[ ,:].*")
                ? Character.toUpperCase(message.charAt(0)) + message.substring(1)
                : message;
        return text.endsWith(".") ? text : text + ".";
    }
}
