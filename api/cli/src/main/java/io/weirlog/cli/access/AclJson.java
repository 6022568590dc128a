package io.weirlog.cli.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.client.AccessRule;
import java.util.List;
import java.util.Locale;

final class AclJson {
    private AclJson() {}

    static JsonArray of(List<AccessRule> rules) {
        return Json.array(rules, AclJson::of);
    }

    static JsonObject of(AccessRule rule) {
        var json = new JsonObject();
        json.addProperty("principal", rule.principal());
        if (!rule.role().isEmpty()) {
            json.addProperty("role", rule.role());
        }
        json.addProperty("allow", rule.allow());
        json.addProperty("operation", word(rule.operation()));
        json.addProperty("resource_type", word(rule.type()));
        json.addProperty("resource", rule.resource());
        json.addProperty("prefix", rule.prefix());
        json.addProperty("host", rule.host());
        return json;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
