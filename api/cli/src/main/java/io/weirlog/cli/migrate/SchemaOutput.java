package io.weirlog.cli.migrate;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import java.util.List;

/// The table, the JSON and the remarks of a registry's move.
record SchemaOutput(SchemaMigration.Result result, boolean dryRun) {
    private Columns<SubjectMove> columns() {
        return new Columns<SubjectMove>()
                .column("SUBJECT", "subject", SubjectMove::name)
                .column("VERSIONS", "versions", one -> one.source.versions().size())
                .column(
                        dryRun ? "TO COPY" : "COPIED",
                        dryRun ? "versions_to_copy" : "versions_copied",
                        one -> one.copied)
                .column("COMPARED", "versions_compared", one -> one.compared)
                .column("STATE", "state", one -> one.state(dryRun))
                .jsonOnly("problems", one -> one.problems)
                .jsonOnly("notes", one -> one.notes);
    }

    String table() {
        return columns().table(result.subjects()) + "\n\nNew schemas in Weirlog get ids from "
                + Quantities.number(result.nextIdMin()) + ".";
    }

    JsonObject json() {
        var json = Json.object("subjects", columns().array(result.subjects()));
        json.addProperty("next_id_min", result.nextIdMin());
        json.add("problems", Json.strings(result.problems()));
        json.add("notes", Json.strings(result.notes()));
        return json;
    }

    void remark(Streams streams) {
        result.subjects().forEach(one -> remark(streams, "subject " + one.name(), one.notes, one.problems));
        remark(streams, "registry", result.notes(), result.problems());
    }

    private static void remark(Streams streams, String what, List<String> notes, List<String> problems) {
        notes.forEach(note -> streams.report(what + ": note: " + note));
        problems.forEach(problem -> streams.report(what + ": " + problem));
    }
}
