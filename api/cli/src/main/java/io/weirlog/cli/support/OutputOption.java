package io.weirlog.cli.support;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import io.weirlog.common.SafeText;
import java.io.PrintStream;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/// The option that selects text or JSON output.
public final class OutputOption {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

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

    /// Prints text or JSON. JSON takes one line, so that repeated calls produce JSON Lines.
    public void print(PrintStream out, Supplier<String> text, Supplier<JsonElement> json) {
        switch (format) {
            case TEXT -> out.println(SafeText.ofLines(text.get().replace(System.lineSeparator(), "\n")));
            case JSON -> out.println(SafeText.ofJson(GSON.toJson(json.get())));
        }
    }
}
