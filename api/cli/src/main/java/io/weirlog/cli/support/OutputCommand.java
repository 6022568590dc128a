package io.weirlog.cli.support;

import com.google.gson.JsonElement;
import java.util.Collection;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/// A command that prints its result as text or as JSON.
public abstract class OutputCommand extends BaseCommand {
    @Mixin
    protected final OutputOption output = new OutputOption();

    protected final void print(Supplier<String> text, Supplier<JsonElement> json) {
        output.print(streams().out(), text, json);
    }

    protected final <T> void print(Columns<T> columns, Collection<T> rows) {
        print(() -> columns.table(rows), () -> columns.array(rows));
    }
}
