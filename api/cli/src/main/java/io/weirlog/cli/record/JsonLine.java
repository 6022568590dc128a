package io.weirlog.cli.record;

import com.google.gson.stream.JsonToken;
import io.weirlog.server.text.GivenRecord;
import io.weirlog.server.text.JsonInput;
import io.weirlog.server.text.JsonRecordReader;
import io.weirlog.server.text.MalformedInput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A line of JSON. One that is not valid gets a second, loose reading, because released commands took such lines.
///
/// @param doubts the faults that did not prevent the record
record JsonLine(GivenRecord record, List<MalformedInput> doubts) {
    static JsonLine parse(byte[] line, boolean keepPartition) throws MalformedInput {
        try {
            return parse(JsonInput.of(line), keepPartition, new ArrayList<>());
        } catch (MalformedInput fault) {
            var doubts =
                    new ArrayList<>(List.of(fault.advising("such lines are read loosely, and --strict refuses them")));
            try {
                return parse(JsonInput.loose(line), keepPartition, doubts);
            } catch (MalformedInput worse) {
                if (!fault.lacksCause()) {
                    throw fault;
                }
                boolean closed =
                        new String(line, StandardCharsets.UTF_8).strip().endsWith("}");
                throw worse.lacksCause() && !closed ? worse.advising("each line must be a complete object") : worse;
            }
        }
    }

    private static JsonLine parse(JsonInput in, boolean keepPartition, List<MalformedInput> doubts)
            throws MalformedInput {
        if (in.peek() != JsonToken.BEGIN_OBJECT) {
            throw in.fault("is not a JSON object", "each line must be one");
        }
        var record = JsonRecordReader.ofFile(in, keepPartition, doubts::add).record();
        in.end();
        return new JsonLine(record, doubts);
    }
}
