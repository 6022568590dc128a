package io.weirlog.server.http.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.http.HttpRefusal;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.SchemaError;
import io.weirlog.v1.SchemaSettings;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The routes `/config[/S]` and `/mode[/S]`, which differ only in their names.
///
/// @param field the setting's name in the service's messages
/// @param prefix what the names of its values begin with there
/// @param putName its name in a PUT and its answer
/// @param getName its name in other answers
/// @param missing the error for a subject without a setting of its own
record SettingRoutes(String field, String prefix, String putName, String getName, SchemaError invalid, int missing) {
    static final SettingRoutes LEVEL = new SettingRoutes(
            "level",
            "COMPATIBILITY_LEVEL_",
            "compatibility",
            "compatibilityLevel",
            SchemaError.SCHEMA_ERROR_INVALID_LEVEL,
            RegistryErrors.NO_OWN_LEVEL);
    static final SettingRoutes MODE = new SettingRoutes(
            "mode", "SCHEMA_MODE_", "mode", "mode", SchemaError.SCHEMA_ERROR_INVALID_MODE, RegistryErrors.NO_OWN_MODE);

    ByteString get(RegistryCall call) throws HttpRefusal {
        var subject = subject(call);
        var settings = call.service()
                .getSchemaSettings(GetSchemaSettingsRequest.newBuilder()
                        .setSubject(subject)
                        .build());
        boolean inherits = subject.isEmpty() || call.flag("defaultToGlobal");
        var value = value(inherits ? settings.getEffective() : settings.getOwn());
        if (value.getNumber() == 0) {
            throw RegistryErrors.of(missing, notSet(subject));
        }
        return answer(getName, value);
    }

    ByteString put(RegistryCall call) throws HttpRefusal {
        var body = call.body(Set.copyOf(List.of(putName, getName)));
        var name = body.text(putName).orElse(body.text(getName).orElse(""));
        var value = values().filter(one -> name(one).equals(name.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> RegistryErrors.of(
                        invalid,
                        "'%s' is one of %s, and not '%s'"
                                .formatted(
                                        putName, values().map(this::name).toList(), ServerProblems.shortened(name))));
        alter(call, value);
        return answer(putName, value);
    }

    /// Answers with the former value.
    ByteString delete(RegistryCall call) throws HttpRefusal {
        var former = value(alter(call, requestField().getEnumType().findValueByNumber(0)));
        if (former.getNumber() != 0) {
            return answer(getName, former);
        }
        if (subject(call).isEmpty()) {
            return get(call);
        }
        throw RegistryErrors.of(SchemaError.SCHEMA_ERROR_SUBJECT_NOT_FOUND, notSet(subject(call)));
    }

    private SchemaSettings alter(RegistryCall call, EnumValueDescriptor value) throws HttpRefusal {
        var request = AlterSchemaSettingsRequest.newBuilder()
                .setSubject(subject(call))
                .setForce(call.flag("force"));
        request.setField(requestField(), value);
        return call.service().alterSchemaSettings(request.build()).getPrevious();
    }

    /// Returns an empty string for the whole registry.
    private static String subject(RegistryCall call) {
        return call.hasSegment(1) ? call.segment(1) : "";
    }

    private String notSet(String subject) {
        return "the subject '" + ServerProblems.shortened(subject) + "' has no " + field + " of its own";
    }

    private FieldDescriptor requestField() {
        return AlterSchemaSettingsRequest.getDescriptor().findFieldByName(field);
    }

    private Stream<EnumValueDescriptor> values() {
        return requestField().getEnumType().getValues().stream().filter(value -> value.getNumber() != 0);
    }

    private EnumValueDescriptor value(SchemaSettings settings) {
        return (EnumValueDescriptor)
                settings.getField(SchemaSettings.getDescriptor().findFieldByName(field));
    }

    private String name(EnumValueDescriptor value) {
        return value.getName().substring(prefix.length());
    }

    private ByteString answer(String key, EnumValueDescriptor value) {
        return RegistryJson.certain(
                out -> out.beginObject().name(key).value(name(value)).endObject());
    }
}
