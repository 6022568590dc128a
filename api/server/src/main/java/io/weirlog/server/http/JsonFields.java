package io.weirlog.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.common.SafeText;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Reads and validates the fields of one JSON object.
///
/// @param where the object's name in error messages
public record JsonFields(JsonObject object, String where) {

    /// @param known the allowed fields; others are refused, so that a misspelt one is not silently ignored
    public static JsonFields of(JsonElement element, String where, Set<String> known) throws HttpRefusal {
        if (!element.isJsonObject()) {
            throw HttpRefusal.of(where + " must be a JSON object");
        }
        var object = element.getAsJsonObject();
        for (var name : object.keySet()) {
            if (!known.contains(name)) {
                throw HttpRefusal.of(where + " has no field '" + ServerProblems.shortened(name) + "': there are "
                        + String.join(", ", known));
            }
        }
        return new JsonFields(object, where);
    }

    /// Returns empty if the field is absent or null.
    public Optional<JsonElement> get(String name) {
        return Optional.ofNullable(object.get(name)).filter(element -> !element.isJsonNull());
    }

    public Optional<String> text(String name) throws HttpRefusal {
        var element = get(name);
        if (element.isEmpty()) {
            return Optional.empty();
        }
        if (element.get() instanceof JsonPrimitive primitive && primitive.isString()) {
            return Optional.of(primitive.getAsString());
        }
        throw HttpRefusal.of("'" + name + "' of " + where + " must be text");
    }

    public OptionalLong integer(String name, long min, long max) throws HttpRefusal {
        var element = get(name);
        if (element.isEmpty()) {
            return OptionalLong.empty();
        }
        if (element.get() instanceof JsonPrimitive primitive && primitive.isNumber()) {
            try {
                var value = Long.parseLong(primitive.getAsString());
                if (value >= min && value <= max) {
                    return OptionalLong.of(value);
                }
            } catch (NumberFormatException e) {
                // The value is refused below, like any other invalid one.
            }
        }
        // An object or an array is not shown, because it may hold a misplaced record.
        var given = element.get().isJsonPrimitive()
                ? ", not " + SafeText.quoted(element.get().toString())
                : "";
        throw HttpRefusal.of(
                "'" + name + "' of " + where + " must be a whole number between " + min + " and " + max + given);
    }

    Optional<Duration> duration(String name, Duration max) throws HttpRefusal {
        var text = text(name);
        return text.isEmpty() ? Optional.empty() : Optional.of(duration(name, text.get(), max));
    }

    static Duration duration(String name, String text, Duration max) throws HttpRefusal {
        try {
            var duration = Units.parseDuration(text);
            if (duration.compareTo(max) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException e) {
            // The value is refused below, like any other invalid one.
        }
        throw HttpRefusal.of("'" + name + "' must be a duration with its unit, such as 500ms or 5s, of "
                + Units.showDuration(max) + " at most, not " + SafeText.quoted(text));
    }
}
