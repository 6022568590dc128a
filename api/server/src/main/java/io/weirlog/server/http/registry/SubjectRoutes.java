package io.weirlog.server.http.registry;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import io.weirlog.server.http.HttpRefusal;
import io.weirlog.server.http.registry.RegistryCall.Page;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.ListSchemaReferrersRequest;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSubjectsRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.SchemaVersion;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/// The routes below `/subjects` and `/compatibility`.
final class SubjectRoutes {
    private static final int SUBJECT = 1;
    private static final int VERSION = 3;

    private SubjectRoutes() {}

    static ByteString list(RegistryCall call) throws HttpRefusal {
        var all = subjects(call, call.includesDeleted());
        var pages = call.deletedOnly() ? without(all, subjects(call, false)) : all;
        return call.array(pages, _ -> true, JsonWriter::value);
    }

    /// Subtracts one sorted list from another, a page at a time.
    private static Function<String, Page<String>> without(
            Function<String, Page<String>> all, Function<String, Page<String>> live) {
        return token -> {
            var page = all.apply(token);
            var left = new TreeSet<>(page.items());
            var next = token;
            while (!left.isEmpty()) {
                var unwanted = live.apply(next);
                unwanted.items().forEach(left::remove);
                next = unwanted.nextToken();
                if (next.isEmpty() || left.higher(unwanted.items().getLast()) == null) {
                    break;
                }
            }
            return new Page<>(List.copyOf(left), page.nextToken());
        };
    }

    private static Function<String, Page<String>> subjects(RegistryCall call, boolean withDeleted) throws HttpRefusal {
        var request = ListSubjectsRequest.newBuilder()
                .setSubjectPrefix(call.subjectPrefix())
                .setIncludeDeleted(withDeleted);
        var service = call.service();
        return token -> {
            var page = service.listSubjects(request.setPageToken(token).build());
            return new Page<>(page.getSubjectsList(), page.getNextPageToken());
        };
    }

    static ByteString versions(RegistryCall call) throws HttpRefusal {
        boolean deletedOnly = call.deletedOnly();
        return call.array(
                SchemaRoutes.pages(call, ListSchemaVersionsRequest.newBuilder().setSubject(call.subject(SUBJECT))),
                version -> version.getDeleted() || !deletedOnly,
                (out, version) -> out.value(version.getVersion()));
    }

    static ByteString register(RegistryCall call) throws HttpRefusal {
        var body = call.body(RegistryJson.SCHEMA_FIELDS);
        var request = RegisterSchemaRequest.newBuilder()
                .setSubject(call.subject(SUBJECT))
                .setSchema(RegistryJson.definition(body))
                .setNormalize(call.flag("normalize"));
        // Clients say "none" with an id of -1, and with a version of -1 or 0.
        int id = (int) body.integer("id", -1, Integer.MAX_VALUE).orElse(-1);
        int version = (int) body.integer("version", -1, Integer.MAX_VALUE).orElse(-1);
        if (id >= 0) {
            request.setId(id);
        } else if (UncountedMaps.shiftMessages(call.rest(), request.getSchema())) {
            request.setNormalize(true);
        }
        if (version > 0) {
            request.setVersion(version);
        }
        var answer = call.service().registerSchema(request.build());
        var registered = answer.getVersion().toBuilder();
        if (request.getSchema().getType() == SchemaType.SCHEMA_TYPE_PROTOBUF) {
            // Python's client caches this answer by id, and its deserializer needs the descriptor that it has sent.
            registered.getSchemaBuilder().setText(request.getSchema().getText());
        }
        return RegistryJson.certain(out -> RegistryJson.write(out, registered.build(), answer.getWarningsList()));
    }

    static ByteString lookUp(RegistryCall call) throws HttpRefusal {
        var request = LookUpSchemaRequest.newBuilder()
                .setSubject(call.subject(SUBJECT))
                .setSchema(schema(call))
                .setNormalize(call.flag("normalize"))
                .setIncludeDeleted(call.flag("deleted"))
                .setSerialized(call.serialized())
                .setResolved(call.resolved());
        if (UncountedMaps.shiftMessages(call.rest(), request.getSchema())) {
            request.setNormalize(true);
        }
        var found = call.service().lookUpSchema(request.build()).getVersion();
        return call.written(out -> RegistryJson.write(out, found));
    }

    private static SchemaDefinition schema(RegistryCall call) throws HttpRefusal {
        return RegistryJson.definition(call.body(RegistryJson.SCHEMA_FIELDS));
    }

    static ByteString version(RegistryCall call) throws HttpRefusal {
        var found = get(call);
        return call.written(out -> RegistryJson.write(out, found));
    }

    static ByteString text(RegistryCall call) throws HttpRefusal {
        return get(call).getSchema().getTextBytes();
    }

    private static SchemaVersion get(RegistryCall call) throws HttpRefusal {
        var request = GetSchemaVersionRequest.newBuilder()
                .setSubject(call.subject(SUBJECT))
                .setIncludeDeleted(call.flag("deleted"))
                .setSerialized(call.serialized())
                .setResolved(call.resolved());
        call.version(VERSION).ifPresent(request::setVersion);
        return call.service().getSchemaVersion(request.build()).getVersion();
    }

    static ByteString referrers(RegistryCall call) throws HttpRefusal {
        var request = ListSchemaReferrersRequest.newBuilder()
                .setSubject(call.subject(SUBJECT))
                .setIncludeDeleted(call.flag("deleted"));
        call.version(VERSION).ifPresent(request::setVersion);
        var service = call.service();
        Function<String, Page<Integer>> pages = token -> {
            var page = service.listSchemaReferrers(request.setPageToken(token).build());
            return new Page<>(page.getIdsList(), page.getNextPageToken());
        };
        return call.array(pages, _ -> true, (out, id) -> out.value(id.longValue()));
    }

    static ByteString delete(RegistryCall call) throws HttpRefusal {
        var deleted = call.service()
                .deleteSchemas(deletion(call).setWholeSubject(true).build());
        return RegistryJson.certain(out -> {
            out.beginArray();
            for (int version : deleted.getVersionsList()) {
                out.value(version);
            }
            out.endArray();
        });
    }

    static ByteString deleteVersion(RegistryCall call) throws HttpRefusal {
        var request = deletion(call).setLatest(true);
        call.version(VERSION).ifPresent(request::setVersion);
        var deleted = call.service().deleteSchemas(request.build());
        return RegistryJson.certain(out -> out.value(deleted.getVersions(0)));
    }

    private static DeleteSchemasRequest.Builder deletion(RegistryCall call) throws HttpRefusal {
        return DeleteSchemasRequest.newBuilder()
                .setSubject(call.subject(SUBJECT))
                .setPermanent(call.flag("permanent"));
    }

    /// The path has `/compatibility` before that of the version.
    static ByteString check(RegistryCall call) throws HttpRefusal {
        var request = CheckCompatibilityRequest.newBuilder()
                .setSubject(call.subject(SUBJECT + 1))
                .setSchema(schema(call));
        if (call.hasSegment(VERSION + 1)) {
            call.version(VERSION + 1).ifPresentOrElse(request::setVersion, () -> request.setLatest(true));
        }
        boolean verbose = call.flag("verbose");
        var verdict = call.service().checkCompatibility(request.build());
        return call.written(out -> {
            out.beginObject().name("is_compatible").value(verdict.getCompatible());
            if (verbose) {
                out.name("messages").beginArray();
                for (var incompatibility : verdict.getIncompatibilitiesList()) {
                    out.value(incompatibility.getMessage());
                }
                out.endArray();
            }
            out.endObject();
        });
    }
}
