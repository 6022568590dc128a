package io.weirlog.deploy.behaviour;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The named results of programs. In output and in files each is a line `name => value`. Thread-safe.
public final class Results {
    private static final String ARROW = " => ";

    private final Map<String, String> values = new ConcurrentSkipListMap<>();

    public void put(String name, Object value) {
        var text = value.toString().strip().replaceAll("\\s+", " ");
        if (values.putIfAbsent(name, text.isEmpty() ? "(empty)" : text) != null) {
            throw new IllegalStateException("two results have the name " + name);
        }
    }

    /// Takes the results among these lines, and ignores others, such as warnings.
    public void read(List<String> lines) {
        lines.stream()
                .map(line -> line.split(ARROW, 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> put(parts[0], parts[1]));
    }

    public Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    public List<String> lines() {
        return values.entrySet().stream()
                .map(result -> result.getKey() + ARROW + result.getValue())
                .toList();
    }
}
