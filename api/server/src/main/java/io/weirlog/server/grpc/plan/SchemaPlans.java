package io.weirlog.server.grpc.plan;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.server.schema.SchemaRegistry;
import io.weirlog.server.schema.Subjects;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaServiceGrpc;
import java.util.Locale;
import java.util.Optional;

/// Plans the registration of a schema.
final class SchemaPlans {
    private SchemaPlans() {}

    static void register(RegisterSchemaRequest request, Draft<RegisterSchemaResponse> plan) {
        if (request.hasId() || request.hasVersion()) {
            throw Status.UNIMPLEMENTED
                    .withDescription("the import of a schema has no plan")
                    .asRuntimeException();
        }
        var subject = request.getSubject();
        var lookup = LookUpSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(request.getSchema())
                .setNormalize(request.getNormalize())
                .setAsRegistration(true);
        var known = unlessMissing(plan, SchemaServiceGrpc.getLookUpSchemaMethod(), lookup.build());
        if (known.isPresent()) {
            plan.nothingToDo(subject + " has this schema already, as version "
                    + known.get().getVersion().getVersion() + ".");
            return;
        }
        var level = check(request, plan);
        var latest = unlessMissing(
                plan,
                SchemaServiceGrpc.getGetSchemaVersionMethod(),
                GetSchemaVersionRequest.newBuilder().setSubject(subject).build());
        if (latest.isEmpty()) {
            plan.say("The subject " + subject + " gets its first version. Later ones need the compatibility " + level
                    + ".");
        } else {
            int version = latest.get().getVersion().getVersion();
            plan.say("The subject " + subject + " gets a version after " + version
                    + ". Stored records keep their schemas.");
            promise(level, level.endsWith("transitive") ? "any earlier version" : "version " + version, plan);
        }
        plan.reports(done -> "The schema is version " + done.getVersion().getVersion() + " of " + subject
                + ", and has the id " + done.getVersion().getId() + ".");
    }

    /// Refuses what keeps the subject from getting this version, and returns its level of compatibility.
    private static String check(RegisterSchemaRequest request, Draft<?> plan) {
        var subject = request.getSubject();
        ProblemException.throwIfPresent(CallRights.current()
                .lastingRefusal(RequiredPermission.topic(Operation.WRITE, Subjects.resource(subject))));
        var mode = plan.call(
                        SchemaServiceGrpc.getGetSchemaSettingsMethod(),
                        GetSchemaSettingsRequest.newBuilder()
                                .setSubject(subject)
                                .build())
                .getEffective()
                .getMode();
        if (mode != SchemaMode.SCHEMA_MODE_READWRITE) {
            throw new ProblemException(SchemaProblems.of(new SchemaRefusal(
                    SchemaRefusal.Reason.NOT_PERMITTED,
                    "the subject '" + subject + "' is in mode " + mode.name().replace("SCHEMA_MODE_", ""))));
        }
        var checked = plan.call(
                SchemaServiceGrpc.getCheckCompatibilityMethod(),
                CheckCompatibilityRequest.newBuilder()
                        .setSubject(subject)
                        .setSchema(request.getSchema())
                        .build());
        if (!checked.getCompatible()) {
            throw new ProblemException(SchemaProblems.of(
                    SchemaRegistry.incompatible(checked.getLevel(), checked.getIncompatibilitiesList())));
        }
        return checked.getLevel()
                .name()
                .replace("COMPATIBILITY_LEVEL_", "")
                .replace('_', ' ')
                .toLowerCase(Locale.ROOT);
    }

    private static void promise(String level, String others, Draft<?> plan) {
        switch (level.replace(" transitive", "")) {
            case "backward" ->
                plan.say("Readers with this schema can read the records of " + others
                        + ". Update readers before writers.");
            case "forward" ->
                plan.say("Readers with " + others + " can read the new records. Update writers before readers.");
            case "full" -> plan.say("This schema and " + others + " can read each other's records.");
            default ->
                plan.warn(
                        "Readers may fail at records of another version, because the subject checks no compatibility.");
        }
    }

    private static <Q, R> Optional<R> unlessMissing(Draft<?> plan, MethodDescriptor<Q, R> method, Q request) {
        try {
            return Optional.of(plan.call(method, request));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
