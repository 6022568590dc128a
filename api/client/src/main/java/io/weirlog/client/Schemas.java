package io.weirlog.client;

import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.CheckCompatibilityResponse;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaSettingsResponse;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.ListSchemaReferrersRequest;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSubjectsRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Manages the schema registry, with the messages of the contract. It parses no schema and encodes no record.
///
/// Every request blocks for at most the client's request timeout, and throws a [WeirlogException] if it fails. The
/// reason is `UNKNOWN_SCHEMA` or `SCHEMA_REFUSED`, or `UNSUPPORTED` at a broker without `schemas.port`. Thread-safe.
public final class Schemas {
    private final UnaryCalls calls;
    private final Duration timeout;

    Schemas(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Adds a version, or returns the one that has this schema already.
    public SchemaVersion register(String subject, SchemaDefinition schema) {
        var request = RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema);
        return register(request.build()).getVersion();
    }

    /// Like the method above, but can also normalize or import, and returns the warnings.
    public RegisterSchemaResponse register(RegisterSchemaRequest request) {
        return calls.call(SchemaServiceGrpc.getRegisterSchemaMethod(), request, timeout);
    }

    /// Returns the version that has this schema, or else the newest with its meaning.
    public SchemaVersion lookUp(String subject, SchemaDefinition schema) {
        var request = LookUpSchemaRequest.newBuilder().setSubject(subject).setSchema(schema);
        return calls.call(SchemaServiceGrpc.getLookUpSchemaMethod(), request.build(), timeout)
                .getVersion();
    }

    /// Returns a schema with all that it references.
    public GetSchemaResponse get(int id) {
        var request = GetSchemaRequest.newBuilder().setId(id).setIncludeDependencies(true);
        return calls.call(SchemaServiceGrpc.getGetSchemaMethod(), request.build(), timeout);
    }

    /// Returns a version with all that it references.
    ///
    /// @param version empty: the latest that is not deleted. A number also finds a soft-deleted version
    public GetSchemaVersionResponse get(String subject, OptionalInt version) {
        var request = GetSchemaVersionRequest.newBuilder()
                .setSubject(subject)
                .setIncludeDeleted(version.isPresent())
                .setIncludeDependencies(true);
        version.ifPresent(request::setVersion);
        return calls.call(SchemaServiceGrpc.getGetSchemaVersionMethod(), request.build(), timeout);
    }

    public List<String> subjects(String prefix, boolean includeDeleted) {
        var request = ListSubjectsRequest.newBuilder().setSubjectPrefix(prefix).setIncludeDeleted(includeDeleted);
        var subjects = new ArrayList<String>();
        for (var page : calls.pages(SchemaServiceGrpc.getListSubjectsMethod(), request.build(), timeout)) {
            subjects.addAll(page.getSubjectsList());
        }
        return subjects;
    }

    /// Returns the versions of all pages.
    public List<SchemaVersion> versions(ListSchemaVersionsRequest selection) {
        var versions = new ArrayList<SchemaVersion>();
        for (var page : calls.pages(SchemaServiceGrpc.getListSchemaVersionsMethod(), selection, timeout)) {
            versions.addAll(page.getVersionsList());
        }
        return versions;
    }

    /// Returns the ids of the schemas that reference the version directly.
    public List<Integer> referrers(String subject, int version) {
        var request =
                ListSchemaReferrersRequest.newBuilder().setSubject(subject).setVersion(version);
        var ids = new ArrayList<Integer>();
        for (var page : calls.pages(SchemaServiceGrpc.getListSchemaReferrersMethod(), request.build(), timeout)) {
            ids.addAll(page.getIdsList());
        }
        return ids;
    }

    /// @param version empty: the versions that a registration would check
    public CheckCompatibilityResponse check(String subject, SchemaDefinition schema, OptionalInt version) {
        var request = CheckCompatibilityRequest.newBuilder().setSubject(subject).setSchema(schema);
        version.ifPresent(request::setVersion);
        return calls.call(SchemaServiceGrpc.getCheckCompatibilityMethod(), request.build(), timeout);
    }

    /// Returns the numbers of the deleted versions.
    ///
    /// @param version empty: the whole subject, with its settings
    /// @param permanent whether to remove versions that are soft-deleted already
    public List<Integer> delete(String subject, OptionalInt version, boolean permanent) {
        var request = DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setPermanent(permanent)
                .setRequestId(ToProto.newRequestId());
        version.ifPresentOrElse(request::setVersion, () -> request.setWholeSubject(true));
        return calls.call(SchemaServiceGrpc.getDeleteSchemasMethod(), request.build(), timeout)
                .getVersionsList();
    }

    /// @param subject empty: the registry
    public GetSchemaSettingsResponse settings(String subject) {
        var request = GetSchemaSettingsRequest.newBuilder().setSubject(subject);
        return calls.call(SchemaServiceGrpc.getGetSchemaSettingsMethod(), request.build(), timeout);
    }

    /// @param subject empty: the registry
    /// @param level `UNSPECIFIED` removes the setting
    public void setLevel(String subject, CompatibilityLevel level) {
        alter(AlterSchemaSettingsRequest.newBuilder().setSubject(subject).setLevel(level));
    }

    /// @param subject empty: the registry
    /// @param mode `UNSPECIFIED` removes the setting
    /// @param force allows `IMPORT` although there are versions
    public void setMode(String subject, SchemaMode mode, boolean force) {
        alter(AlterSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setMode(mode)
                .setForce(force));
    }

    /// Sets whether registrations are normalized although they do not ask for it.
    ///
    /// @param subject empty: the registry
    /// @param normalize empty removes the setting
    public void setNormalize(String subject, Optional<Boolean> normalize) {
        var request =
                AlterSchemaSettingsRequest.newBuilder().setSubject(subject).setInheritNormalize(true);
        normalize.ifPresent(request::setNormalize);
        alter(request);
    }

    /// Gives new schemas at least this id from now on, so that lower ones stay free for imports. It cannot be undone.
    public void reserveIdsBelow(int id) {
        alter(AlterSchemaSettingsRequest.newBuilder().setNextIdMin(id));
    }

    private void alter(AlterSchemaSettingsRequest.Builder request) {
        request.setRequestId(ToProto.newRequestId());
        calls.call(SchemaServiceGrpc.getAlterSchemaSettingsMethod(), request.build(), timeout);
    }
}
