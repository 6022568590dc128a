package io.weirlog.schemas.avro;

import io.weirlog.schemas.Leniency;
import io.weirlog.schemas.Numbers;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayDeque;
import java.util.Optional;

/// A value does not fit its type or a limit. The refusal collects the field's path on its way out, so that valid values
/// pay nothing for it.
final class Refusal extends RuntimeException {
    private static final int QUOTE_CHARS_MAX = 100;

    private final String reason;
    private final boolean overLimit;
    private final Optional<Leniency> remedy;
    private final ArrayDeque<String> path = new ArrayDeque<>();

    private Refusal(String reason, boolean overLimit, Optional<Leniency> remedy) {
        super(reason, null, false, false);
        this.reason = reason;
        this.overLimit = overLimit;
        this.remedy = remedy;
    }

    static Refusal of(String reason) {
        return new Refusal(reason, false, Optional.empty());
    }

    static Refusal of(Numbers.Misfit misfit) {
        return new Refusal(String.valueOf(misfit.getMessage()), false, misfit.remedy());
    }

    static void checkLimit(long count, int max, String unit) {
        if (count > max) {
            throw new Refusal("the limit of " + max + " " + unit + " is exceeded", true, Optional.empty());
        }
    }

    static String quote(String text) {
        return '"' + (text.length() <= QUOTE_CHARS_MAX ? text : text.substring(0, QUOTE_CHARS_MAX) + "...") + '"';
    }

    boolean isOverLimit() {
        return overLimit;
    }

    Refusal inField(String name) {
        path.addFirst("." + name);
        return this;
    }

    Refusal inItem(String key) {
        path.addFirst("[" + key + "]");
        return this;
    }

    SchemaException at(String root) {
        return new SchemaException(root + String.join("", path) + ": " + reason, remedy);
    }
}
