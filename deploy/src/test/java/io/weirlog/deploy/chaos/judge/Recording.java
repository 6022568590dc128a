package io.weirlog.deploy.chaos.judge;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The history of one workload, in the order of time.
public record Recording(Workload workload, List<Timed> events) {
    /// Its JSON is one flat object: `at`, `type` and the event's fields.
    public record Timed(long atMillis, Event event) {
        private static final Gson GSON = new Gson();
        private static final Map<String, Class<?>> TYPES = Stream.of(Event.class, Entry.class)
                .flatMap(type -> Arrays.stream(type.getPermittedSubclasses()))
                .collect(Collectors.toMap(Class::getSimpleName, type -> type));

        public String toJson() {
            Object body = event instanceof Event.Log(var entry) ? entry : event;
            var json = new JsonObject();
            json.addProperty("at", atMillis);
            json.addProperty("type", body.getClass().getSimpleName());
            GSON.toJsonTree(body).getAsJsonObject().asMap().forEach(json::add);
            return json.toString();
        }

        static Timed fromJson(String line) {
            var json = JsonParser.parseString(line).getAsJsonObject();
            var type = TYPES.get(json.get("type").getAsString());
            if (type == null) {
                throw new IllegalArgumentException("unknown type of event: " + line);
            }
            Object body = GSON.fromJson(json, type);
            return new Timed(
                    json.get("at").getAsLong(), body instanceof Entry entry ? new Event.Log(entry) : (Event) body);
        }
    }

    /// A successful call, with the failed ones before it.
    public record Success(Lane lane, long atMillis, long waitMillis) {}

    public <T extends Event> Stream<T> all(Class<T> type) {
        return events.stream().map(Timed::event).filter(type::isInstance).map(type::cast);
    }

    public Stream<Success> successes() {
        return events.stream().mapMulti((timed, successes) -> {
            if (timed.event() instanceof Event.Succeeded(var lane, var waitMillis)) {
                successes.accept(new Success(lane, timed.atMillis(), waitMillis));
            }
        });
    }

    <T extends Entry> Stream<T> entries(Class<T> type) {
        return all(Event.Log.class)
                .map(Event.Log::entry)
                .filter(type::isInstance)
                .map(type::cast);
    }

    List<Row> stored(Place place) {
        return all(Event.Stored.class)
                .filter(stored -> stored.place() == place)
                .map(Event.Stored::row)
                .toList();
    }

    /// Returns whether the workload ran long enough that compaction and the archive must have had a turn.
    boolean isLong() {
        return !events.isEmpty()
                && events.getLast().atMillis() - events.getFirst().atMillis() >= 180_000;
    }
}
