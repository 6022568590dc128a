package io.weirlog.cli.support;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.client.PartitionRef;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The columns of a listing, declared once for its table and its JSON. Both keep the order of declaration.
/// An empty optional is a dash in the table and null in JSON. Each declaration returns a new instance.
public final class Columns<T> {
    private record Cell<T>(String heading, Function<T, ?> value) {}

    private final List<Cell<T>> cells;
    private final BiConsumer<T, JsonObject> fields;

    public Columns() {
        this(List.of(), (_, _) -> {});
    }

    private Columns(List<Cell<T>> cells, BiConsumer<T, JsonObject> fields) {
        this.cells = cells;
        this.fields = fields;
    }

    public Columns<T> column(String heading, String key, Function<T, ?> value) {
        return textOnly(heading, value).jsonOnly(key, value);
    }

    /// @param format formats the value for the table; JSON has the value itself
    public <V> Columns<T> column(String heading, String key, Function<T, V> value, Function<V, ?> format) {
        return textOnly(heading, value.andThen(format)).jsonOnly(key, value);
    }

    /// A partition is one cell in the table, and two fields in JSON.
    public Columns<T> partition(Function<T, PartitionRef> value) {
        return textOnly("PARTITION", value)
                .jsonOnly("topic", value.andThen(PartitionRef::topic))
                .jsonOnly("partition", value.andThen(PartitionRef::partition));
    }

    public Columns<T> textOnly(String heading, Function<T, ?> value) {
        var cell = new Cell<T>(heading, value);
        return new Columns<>(Stream.concat(cells.stream(), Stream.of(cell)).toList(), fields);
    }

    public Columns<T> jsonOnly(String key, Function<T, ?> value) {
        return withField((row, json) -> json.add(key, Json.of(value.apply(row))));
    }

    /// An empty value leaves the key out.
    public Columns<T> jsonIfPresent(String key, Function<T, Optional<?>> value) {
        return withField((row, json) -> value.apply(row).ifPresent(present -> json.add(key, Json.of(present))));
    }

    private Columns<T> withField(BiConsumer<T, JsonObject> field) {
        return new Columns<>(cells, fields.andThen(field));
    }

    public String table(Collection<T> rows) {
        var table = new TextTable(cells.stream().map(Cell::heading).toArray(String[]::new));
        for (var row : rows) {
            table.row(cells.stream().map(cell -> text(cell.value.apply(row))).toArray());
        }
        return table.toString();
    }

    private static String text(Object value) {
        return switch (value) {
            case Optional<?> optional -> optional.map(Object::toString).orElse("-");
            case OptionalLong optional -> Quantities.orDash(optional);
            default -> value.toString();
        };
    }

    public JsonArray array(Collection<T> rows) {
        return Json.array(rows, this::object);
    }

    public JsonObject object(T row) {
        var json = new JsonObject();
        fields.accept(row, json);
        return json;
    }
}
