package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.v1.Problem;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// The outcome of a search in either direction.
///
/// @param next the offset of each partition at which newer records begin
/// @param scannedRecords the records that the cursor has passed, so that the sum over all pages counts each once
/// @param deletedOffsets the offsets after the given cursor that were deleted before the search reached them
/// @param problems the errors of the partitions that could not be read
record SearchResult(
        FoundRecords found,
        SortedMap<Integer, Long> next,
        boolean atEnd,
        long scannedRecords,
        long deletedOffsets,
        SortedMap<Integer, Problem> problems) {

    /// Returns the answer without its records.
    ///
    /// @throws HttpRefusal if no partition could be read
    JsonObject frame(String topic) throws HttpRefusal {
        if (scannedRecords == 0 && !problems.isEmpty() && problems.keySet().containsAll(next.keySet())) {
            throw new HttpRefusal(problems.firstEntry().getValue());
        }
        var json = new JsonObject();
        json.addProperty("topic", topic);
        json.add("records", new JsonArray());
        json.addProperty("next", cursor(next));
        json.addProperty("at_end", atEnd);
        json.addProperty("scanned_records", scannedRecords);
        if (deletedOffsets > 0) {
            json.addProperty("deleted_offsets", deletedOffsets);
        }
        if (!problems.isEmpty()) {
            var errors = new JsonObject();
            problems.forEach((partition, error) -> errors.add(partition.toString(), HttpErrors.error(error)));
            json.add("errors", errors);
        }
        return json;
    }

    static String cursor(SortedMap<Integer, Long> positions) {
        return positions.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
