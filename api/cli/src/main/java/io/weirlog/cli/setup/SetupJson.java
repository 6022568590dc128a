package io.weirlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonStreamParser;
import io.weirlog.cli.support.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// The file format of bundles and plans: a record as JSON, with a field `format` that names its kind and version. The
/// names of the records' components are therefore part of the format.
final class SetupJson {
    /// The limit keeps a wrong path from filling the memory.
    static final int BYTES_MAX = 4 << 20;

    private static final int STREAM_BYTES_MAX = 8 * BYTES_MAX;

    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private SetupJson() {}

    static String write(String format, Record value) {
        var json = new JsonObject();
        json.addProperty("format", format);
        GSON.toJsonTree(value).getAsJsonObject().asMap().forEach(json::add);
        return GSON.toJson(json) + "\n";
    }

    /// @param name the input's name, for errors
    static <T> T read(InputStream input, String name, String format, Class<T> type) throws IOException, CommandFailed {
        var text = new String(input.readNBytes(BYTES_MAX), UTF_8);
        try {
            return parse(JsonParser.parseString(text), name, format, type);
        } catch (RuntimeException malformed) {
            throw damaged(name, format);
        }
    }

    /// Reads values that follow each other.
    static <T> List<T> readAll(InputStream input, String name, String format, Class<T> type)
            throws IOException, CommandFailed {
        var text = new String(input.readNBytes(STREAM_BYTES_MAX), UTF_8);
        var values = new ArrayList<T>();
        try {
            for (var parser = new JsonStreamParser(text); !text.isBlank() && parser.hasNext(); ) {
                values.add(parse(parser.next(), name, format, type));
            }
            return values;
        } catch (RuntimeException malformed) {
            throw damaged(name, format);
        }
    }

    private static <T> T parse(JsonElement json, String name, String format, Class<T> type) throws CommandFailed {
        var found = json.getAsJsonObject().getAsJsonPrimitive("format").getAsString();
        if (!found.equals(format)) {
            throw new CommandFailed(name + " has the format '" + found + "', not '" + format + "'");
        }
        return GSON.fromJson(json, type);
    }

    /// The cause is left out, because its message may quote a key.
    private static CommandFailed damaged(String name, String format) {
        return new CommandFailed(name + " is damaged, or does not have the format '" + format + "'");
    }

    static String quoted(String text) {
        return GSON.toJson(text);
    }

    static String encode(byte[] content) {
        return Base64.getEncoder().encodeToString(content);
    }

    static byte[] decode(String content) {
        return Base64.getDecoder().decode(content);
    }
}
