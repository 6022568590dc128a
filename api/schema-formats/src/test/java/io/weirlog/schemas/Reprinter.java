package io.weirlog.schemas;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;

/// Prints JSON with other white space, another order of keys, and with or without escapes.
public final class Reprinter {
    public static final JsonMapper MAPPER = new JsonMapper();

    private Reprinter() {}

    public static String print(String json, Random random) throws JsonProcessingException {
        var writer = MAPPER.writerWithDefaultPrettyPrinter();
        return (random.nextBoolean() ? writer.with(JsonWriteFeature.ESCAPE_NON_ASCII) : writer)
                .writeValueAsString(shuffled(MAPPER.readTree(json), random));
    }

    private static JsonNode shuffled(JsonNode node, Random random) {
        if (node.isArray()) {
            return MAPPER.createArrayNode()
                    .addAll(node.valueStream()
                            .map(item -> shuffled(item, random))
                            .toList());
        }
        if (!node.isObject()) {
            return node;
        }
        var entries = new ArrayList<>(node.properties());
        Collections.shuffle(entries, random);
        var object = MAPPER.createObjectNode();
        entries.forEach(entry -> object.set(entry.getKey(), shuffled(entry.getValue(), random)));
        return object;
    }
}
