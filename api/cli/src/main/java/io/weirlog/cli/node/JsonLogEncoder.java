package io.weirlog.cli.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.common.BrokerId;
import io.weirlog.common.SafeText;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.OptionalInt;

/// Encodes each event as one line of JSON:
///
/// ```json
/// {"time":"2026-01-31T12:00:00.123Z","level":"WARN","node":1,"logger":"io.weirlog.server.node.Node","thread":"main",
///  "message":"…","topic":"orders","partition":3,"stackTrace":"java.io.IOException: …\n\tat …"}
/// ```
///
/// `node` is present if the process runs a single node, or the event names one. The event's own keys and any stack
/// trace follow the message.
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .serializeSpecialFloatingPointValues()
            .create();
    /// Always prints milliseconds, so that timestamps also sort correctly as text.
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    private static final byte[] NOTHING = {};

    private final OptionalInt node;

    /// @param node the node's id, if the process runs only one node
    JsonLogEncoder(OptionalInt node) {
        this.node = node;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        var line = new JsonObject();
        line.addProperty("time", TIME.format(event.getInstant()));
        line.addProperty("level", event.getLevel().toString());
        node.ifPresent(number -> line.addProperty("node", number));
        line.addProperty("logger", event.getLoggerName());
        line.addProperty("thread", event.getThreadName());
        line.addProperty("message", event.getFormattedMessage());
        var keys = event.getKeyValuePairs();
        if (keys != null) {
            keys.forEach(pair -> line.add(pair.key, value(pair.value)));
        }
        if (event.getThrowableProxy() != null) {
            line.addProperty("stackTrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return (SafeText.ofJson(GSON.toJson(line)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static JsonElement value(Object value) {
        return switch (value) {
            case BrokerId id -> new JsonPrimitive(id.value());
            case Number number -> new JsonPrimitive(number);
            case Boolean truth -> new JsonPrimitive(truth);
            case null, default -> new JsonPrimitive(String.valueOf(value));
        };
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }
}
