package io.weirlog.server.http.registry;

import com.google.protobuf.ByteString;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.http.HttpRefusal;
import io.weirlog.server.http.registry.RegistryCall.Page;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaError;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// The routes below `/schemas`.
final class SchemaRoutes {
    private static final int ENTRY_BYTES = 256;

    /// Spares a lookup only the writing of its JSON. The service still finds the schema, and checks the rights.
    private final HeapCache<Shown, ByteString> answers;

    private record Shown(int id, String guid, boolean serialized, boolean resolved) {}

    SchemaRoutes(HeapAccount account) {
        answers = new HeapCache<>(
                account, FixedPool.SCHEMA_ANSWERS.bytesMax(), (_, answer) -> ENTRY_BYTES + answer.size());
    }

    ByteString byId(RegistryCall call) throws HttpRefusal {
        return shown(call, GetSchemaRequest.newBuilder().setId(id(call)));
    }

    ByteString byGuid(RegistryCall call) throws HttpRefusal {
        return shown(call, GetSchemaRequest.newBuilder().setGuid(call.segment(2)));
    }

    private ByteString shown(RegistryCall call, GetSchemaRequest.Builder request) throws HttpRefusal {
        var found = get(call, request);
        var key = new Shown(found.getId(), found.getGuid(), request.getSerialized(), request.getResolved());
        var answer = answers.getIfPresent(key);
        if (answer == null) {
            answer = call.written(out -> {
                RegistryJson.writeFields(out.beginObject(), found.getId(), found.getGuid(), found.getSchema());
                out.endObject();
            });
            answers.put(key, answer);
        }
        return answer;
    }

    /// The service bounds its own waits. A deadline here would wake the timer's thread for each lookup.
    private static GetSchemaResponse get(RegistryCall call, GetSchemaRequest.Builder request) throws HttpRefusal {
        return SchemaServiceGrpc.newBlockingStub(call.rest().services())
                .getSchema(request.setSerialized(call.serialized())
                        .setResolved(call.resolved())
                        .build());
    }

    static ByteString text(RegistryCall call) throws HttpRefusal {
        return get(call, GetSchemaRequest.newBuilder().setId(id(call)))
                .getSchema()
                .getTextBytes();
    }

    static ByteString subjects(RegistryCall call) throws HttpRefusal {
        var last = new AtomicReference<>(""); // The list is sorted by subject.
        return call.array(
                uses(call),
                use -> !last.getAndSet(use.getSubject()).equals(use.getSubject()),
                (out, use) -> out.value(use.getSubject()));
    }

    static ByteString versions(RegistryCall call) throws HttpRefusal {
        return call.array(uses(call), _ -> true, (out, use) -> {
            out.beginObject();
            out.name("subject").value(use.getSubject());
            out.name("version").value(use.getVersion());
            out.endObject();
        });
    }

    private static Function<String, Page<SchemaVersion>> uses(RegistryCall call) throws HttpRefusal {
        return pages(call, ListSchemaVersionsRequest.newBuilder().setId(id(call)));
    }

    static ByteString list(RegistryCall call) throws HttpRefusal {
        if (call.query().text("ruleType").isPresent()) {
            throw RegistryErrors.unsupported("the parameter 'ruleType'");
        }
        var request = ListSchemaVersionsRequest.newBuilder()
                .setSubjectPrefix(call.subjectPrefix())
                .setLatestOnly(call.flag("latestOnly"))
                .setIncludeSchemas(true);
        return call.array(pages(call, request), _ -> true, RegistryJson::write);
    }

    static Function<String, Page<SchemaVersion>> pages(RegistryCall call, ListSchemaVersionsRequest.Builder request)
            throws HttpRefusal {
        request.setIncludeDeleted(call.includesDeleted());
        var service = call.service();
        return token -> {
            var page = service.listSchemaVersions(request.setPageToken(token).build());
            return new Page<>(page.getVersionsList(), page.getNextPageToken());
        };
    }

    private static int id(RegistryCall call) throws HttpRefusal {
        call.refuseContext();
        try {
            return Integer.parseInt(call.segment(2));
        } catch (NumberFormatException e) {
            throw RegistryErrors.of(
                    SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND,
                    "no schema has the id '" + ServerProblems.shortened(call.segment(2)) + "'");
        }
    }
}
