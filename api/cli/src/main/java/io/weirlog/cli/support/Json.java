package io.weirlog.cli.support;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.client.PartitionRef;
import io.weirlog.common.BrokerId;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/// Builds the JSON values that several commands print.
public final class Json {
    private Json() {}

    /// An empty optional becomes null, and a value without a JSON type of its own becomes its text.
    static JsonElement of(Object value) {
        return switch (value) {
            case JsonElement json -> json;
            case Number number -> new JsonPrimitive(number);
            case Boolean flag -> new JsonPrimitive(flag);
            case BrokerId broker -> new JsonPrimitive(broker.value());
            case PartitionRef partition -> partition(partition);
            case Optional<?> optional -> optional.map(Json::of).orElse(JsonNull.INSTANCE);
            case OptionalLong optional -> numberOrNull(optional);
            case Collection<?> items -> array(items, Json::of);
            default -> new JsonPrimitive(value.toString());
        };
    }

    public static JsonObject object(String name, String value) {
        return object(name, new JsonPrimitive(value));
    }

    public static JsonObject object(String name, JsonElement value) {
        var json = new JsonObject();
        json.add(name, value);
        return json;
    }

    public static <T> JsonArray array(Collection<T> items, Function<T, JsonElement> element) {
        var array = new JsonArray();
        items.forEach(item -> array.add(element.apply(item)));
        return array;
    }

    public static JsonArray strings(Collection<?> items) {
        return array(items, item -> new JsonPrimitive(item.toString()));
    }

    public static JsonArray ids(Collection<BrokerId> brokers) {
        return array(brokers, broker -> new JsonPrimitive(broker.value()));
    }

    public static JsonObject partition(PartitionRef partition) {
        var json = object("topic", partition.topic());
        json.addProperty("partition", partition.partition());
        return json;
    }

    public static JsonElement numberOrNull(OptionalLong value) {
        return value.isPresent() ? new JsonPrimitive(value.getAsLong()) : JsonNull.INSTANCE;
    }
}
