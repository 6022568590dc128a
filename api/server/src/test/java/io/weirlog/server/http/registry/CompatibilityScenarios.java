package io.weirlog.server.http.registry;

import static io.weirlog.server.http.registry.Rest.schema;
import static io.weirlog.server.http.registry.SomeSchemas.BREAKING;
import static io.weirlog.server.http.registry.SomeSchemas.FIRST;
import static io.weirlog.server.http.registry.SomeSchemas.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// A change of a schema passes or is refused. [RegistryRoutesTest] runs these tests on its node.
abstract class CompatibilityScenarios {
    private final Rest admin;

    CompatibilityScenarios(Rest admin) {
        this.admin = admin;
    }

    @Test
    void checksCompatibilityAtTheSubjectsLevel() {
        var check = "POST /compatibility/subjects/level/versions";
        admin.answers("{is_compatible:true}", check + "/latest", FIRST);
        admin.register("level", FIRST);
        admin.answers("{is_compatible:true,messages:[]}", check + "/1?verbose=true", SECOND);
        admin.answers("{is_compatible:false}", check, BREAKING);
        admin.refuses(40402, check + "/2", SECOND);
        var reason = admin.object(check + "?verbose=true", BREAKING)
                .getAsJsonArray("messages")
                .get(0);
        assertTrue(
                admin.refuses(40901, "POST /subjects/level/versions", BREAKING).contains(reason.getAsString()));

        admin.refuses(40408, "GET /config/level");
        admin.answers("{compatibilityLevel:BACKWARD}", "GET /config/level?defaultToGlobal=true");
        admin.refuses(42203, "PUT /config/level", "{'compatibility':'UNSPECIFIED'}");
        admin.answers("{compatibility:NONE}", "PUT /config/level", "{'compatibility':'none','validateFields':false}");
        admin.answers("{compatibilityLevel:NONE}", "GET /config/level");
        admin.register("level", BREAKING);
        admin.answers("{compatibilityLevel:NONE}", "DELETE /config/level");
        admin.refuses(40401, "DELETE /config/level");

        admin.answers("{compatibility:FULL}", "PUT /config", "{'compatibility':'FULL'}");
        admin.answers("{compatibilityLevel:FULL}", "DELETE /config");
        admin.answers("{compatibilityLevel:BACKWARD}", "DELETE /config");
        admin.answers("{compatibilityLevel:BACKWARD}", "GET /config");
    }

    @Test
    void aStricterRuleRefusesExceptAtTheLevelNone() {
        admin.register("moved", schema("message A {} message B {}", "schemaType:PROTOBUF"));
        var moved = schema("message A {} message New {} message B {}", "schemaType:PROTOBUF");
        var verdict = admin.object("POST /compatibility/subjects/moved/versions?verbose=true", moved);
        assertFalse(verdict.get("is_compatible").getAsBoolean(), verdict::toString);
        assertTrue(verdict.get("messages").toString().contains("MESSAGE_MOVED"), verdict::toString);
        admin.refuses(40901, "POST /subjects/moved/versions", moved);

        admin.object("PUT /config/moved", "{\"compatibility\":\"NONE\"}");
        admin.register("moved", moved);
    }
}
