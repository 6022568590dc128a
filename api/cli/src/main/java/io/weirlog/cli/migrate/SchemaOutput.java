package io.weirlog.cli.migrate;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.cli.support.TextTable;
import java.util.List;

/// The table, the JSON and the remarks of a registry's move.
record SchemaOutput(SchemaMigration.Result result, boolean dryRun) {
    String table() {
        var table = new TextTable("SUBJECT", "VERSIONS", dryRun ? "TO COPY" : "COPIED", "COMPARED", "STATE");
        result.subjects()
                .forEach(one -> table.row(
                        one.name(), one.source.versions().size(), one.copied, one.compared, one.state(dryRun)));
        return table + "\n\nNew schemas in Weirlog get ids from " + Quantities.number(result.nextIdMin()) + ".";
    }

    JsonObject json() {
        var json = Json.object("subjects", Json.array(result.subjects(), subject -> {
            var one = Json.object("subject", subject.name());
            one.addProperty("versions", subject.source.versions().size());
            one.addProperty(dryRun ? "versions_to_copy" : "versions_copied", subject.copied);
            one.addProperty("versions_compared", subject.compared);
            one.addProperty("state", subject.state(dryRun));
            one.add("problems", Json.strings(subject.problems));
            one.add("notes", Json.strings(subject.notes));
            return one;
        }));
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
