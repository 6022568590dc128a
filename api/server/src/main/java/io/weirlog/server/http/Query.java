package io.weirlog.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.weirlog.common.SafeText;
import io.weirlog.server.ServerProblems;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// The parameters of a request.
public record Query(Map<String, String> parameters) {
    private static final int CHARS_MAX = 8 * 1024;

    /// @param given the text after the `?`, not decoded
    /// @param known the allowed parameters
    static Query of(Optional<String> given, Set<String> known) throws HttpRefusal {
        return read(given, known, true);
    }

    /// Ignores the parameters that are not known.
    static Query lenient(Optional<String> given, Set<String> known) throws HttpRefusal {
        return read(given, known, false);
    }

    private static Query read(Optional<String> given, Set<String> known, boolean strict) throws HttpRefusal {
        Map<String, String> parameters = new HashMap<>();
        var raw = given.orElse("");
        if (raw.isEmpty()) {
            return new Query(parameters);
        }
        if (raw.length() > CHARS_MAX) {
            throw HttpRefusal.of("the parameters have more than " + CHARS_MAX + " characters: " + raw.length());
        }
        for (var part : raw.split("&", -1)) {
            var equals = part.indexOf('=');
            var name = decoded(equals < 0 ? part : part.substring(0, equals));
            if (!known.contains(name)) {
                if (!strict) {
                    continue;
                }
                throw HttpRefusal.of("there is no parameter '" + ServerProblems.shortened(name) + "': there are "
                        + String.join(", ", known));
            }
            if (parameters.put(name, equals < 0 ? "" : decoded(part.substring(equals + 1))) != null) {
                throw HttpRefusal.of("parameter '" + name + "' is given twice");
            }
        }
        return new Query(parameters);
    }

    /// Reads the parameters from a JSON body, for values that are too long for a URL.
    static Query of(JsonElement body, Set<String> known) throws HttpRefusal {
        var fields = JsonFields.of(body, "the request", known);
        Map<String, String> parameters = new HashMap<>();
        for (var name : fields.object().keySet()) {
            if (fields.object().get(name) instanceof JsonPrimitive number && number.isNumber()) {
                parameters.put(name, number.getAsString());
            } else {
                fields.text(name).ifPresent(text -> parameters.put(name, text));
            }
        }
        return new Query(parameters);
    }

    static String decoded(String text) throws HttpRefusal {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw HttpRefusal.of("the URL is not correctly encoded: '" + ServerProblems.shortened(text) + "'");
        }
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    public OptionalLong integer(String name, long min, long max) throws HttpRefusal {
        var text = text(name);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            var value = Long.parseLong(text.get());
            if (value >= min && value <= max) {
                return OptionalLong.of(value);
            }
        } catch (NumberFormatException e) {
            // The value is refused below, like any other invalid one.
        }
        throw HttpRefusal.of("parameter '" + name + "' must be a whole number between " + min + " and " + max + ", not "
                + SafeText.quoted(text.get()));
    }
}
