package io.weirlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.cli.support.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;

/// The file format of bundles and plans: a record as JSON, with a field `format` that names its kind and version. The
/// names of the records' components are therefore part of the format.
final class SetupJson {
    /// The limit keeps a wrong path from filling the memory.
    static final int BYTES_MAX = 4 << 20;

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
            var json = JsonParser.parseString(text).getAsJsonObject();
            var found = json.getAsJsonPrimitive("format").getAsString();
            if (!found.equals(format)) {
                throw new CommandFailed(name + " has the format '" + found + "', not '" + format + "'");
            }
            return GSON.fromJson(json, type);
        } catch (RuntimeException malformed) {
            // The cause is left out, because its message may quote a key.
            throw new CommandFailed(name + " is damaged, or does not have the format '" + format + "'");
        }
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
