package io.weirlog.cli.support;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import java.io.PrintStream;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/// The option that selects text or JSON output.
public final class OutputOption {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    enum Format {
        TEXT,
        JSON
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "text|json",
            defaultValue = "text",
            description = "The output format; default text.")
    private Format format = Format.TEXT;

    public boolean json() {
        return format == Format.JSON;
    }

    /// Prints one of two forms; JSON goes on one line, so that several make JSON lines.
    public void print(PrintStream out, Supplier<String> text, Supplier<JsonElement> json) {
        switch (format) {
            case TEXT -> out.println(text.get());
            case JSON -> out.println(harmless(GSON.toJson(json.get())));
        }
    }

    /// JSON may spell any character by its number, and what steers a terminal has to be: [Gson] leaves some of it.
    private static String harmless(String json) {
        return CONTROL.matcher(json)
                .replaceAll(
                        found -> String.format("\\\\u%04x", (int) found.group().charAt(0)));
    }
}
