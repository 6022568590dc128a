package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.Numbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Optional;
import org.apache.avro.Schema;

/// Dates, times and decimals as text. An unknown or invalid logical type is ignored, as Avro's specification demands.
final class LogicalValues {
    private static final String KEY = "logicalType";
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private LogicalValues() {}

    /// Copies a logical type that this class knows from a type's text.
    static void annotate(Schema type, JsonNode text) {
        var name = text.path(KEY).asText();
        int precision = text.path("precision").intValue();
        int scale = text.path("scale").intValue();
        boolean valid = switch (name) {
            case "date", "time-millis" -> type.getType() == Schema.Type.INT;
            case "time-micros",
                    "timestamp-millis",
                    "timestamp-micros",
                    "timestamp-nanos",
                    "local-timestamp-millis",
                    "local-timestamp-micros",
                    "local-timestamp-nanos" -> type.getType() == Schema.Type.LONG;
            case "decimal" ->
                (type.getType() == Schema.Type.BYTES || type.getType() == Schema.Type.FIXED)
                        && precision > 0
                        && precision <= Numbers.DIGITS_MAX
                        && scale >= 0
                        && scale <= precision;
            default -> false;
        };
        if (valid) {
            type.addProp(KEY, name);
            if (isDecimal(type)) {
                type.addProp("precision", precision);
                type.addProp("scale", scale);
            }
        }
    }

    static boolean isDecimal(Schema type) {
        return "decimal".equals(type.getProp(KEY));
    }

    static boolean isTemporal(Schema type) {
        return type.getProp(KEY) != null && !isDecimal(type);
    }

    static boolean isTimeOfDay(Schema type) {
        return isTemporal(type) && type.getProp(KEY).startsWith("time-");
    }

    private static long unitsPerSecond(String name) {
        return name.endsWith("millis") ? 1000 : name.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }

    /// Returns ISO 8601, or nothing for a plain number and for a time outside the day.
    static Optional<String> temporalText(Schema type, long value) {
        if (!isTemporal(type)) {
            return Optional.empty();
        }
        var name = type.getProp(KEY);
        if (name.equals("date")) {
            return Optional.of(LocalDate.ofEpochDay(value).toString());
        }
        long units = unitsPerSecond(name);
        var instant = Instant.ofEpochSecond(
                Math.floorDiv(value, units), Math.floorMod(value, units) * (NANOS_PER_SECOND / units));
        if (name.startsWith("timestamp")) {
            return Optional.of(instant.toString());
        }
        var local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        if (name.startsWith("local")) {
            return Optional.of(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local));
        }
        return local.toLocalDate().equals(LocalDate.EPOCH)
                ? Optional.of(DateTimeFormatter.ISO_LOCAL_TIME.format(local))
                : Optional.empty();
    }

    static long temporalValue(Schema type, String text) {
        var name = type.getProp(KEY);
        try {
            if (name.equals("date")) {
                return Math.toIntExact(LocalDate.parse(text).toEpochDay());
            }
            var instant = name.startsWith("timestamp")
                    ? Instant.parse(text)
                    : (isTimeOfDay(type) ? LocalTime.parse(text).atDate(LocalDate.EPOCH) : LocalDateTime.parse(text))
                            .toInstant(ZoneOffset.UTC);
            return BigDecimal.valueOf(instant.getEpochSecond())
                    .add(BigDecimal.valueOf(instant.getNano(), 9))
                    .multiply(BigDecimal.valueOf(unitsPerSecond(name)))
                    .longValueExact();
        } catch (DateTimeException | ArithmeticException e) {
            throw Refusal.of(Refusal.quote(text) + " is not a " + name + " such as "
                    + temporalText(type, 1).orElseThrow());
        }
    }

    static String decimalText(Schema type, byte[] bytes) {
        var unscaled = bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
        int precision = (Integer) type.getObjectProp("precision");
        var value = new BigDecimal(unscaled, (Integer) type.getObjectProp("scale"));
        if (unscaled.bitLength() > 4 * precision || value.precision() > precision) {
            throw Refusal.of("the decimal has more than its " + precision + " digits");
        }
        return value.toPlainString();
    }

    static byte[] decimalBytes(Schema type, JsonNode node) {
        int precision = (Integer) type.getObjectProp("precision");
        int scale = (Integer) type.getObjectProp("scale");
        var value = unscaled(node, precision, scale);
        var bytes = value.toByteArray();
        if (type.getType() == Schema.Type.BYTES || (value.signum() == 0 && type.getFixedSize() == 0)) {
            return type.getType() == Schema.Type.BYTES ? bytes : new byte[0];
        }
        int padding = type.getFixedSize() - bytes.length;
        if (padding < 0) {
            throw Refusal.of("the decimal does not fit into " + type.getFixedSize() + " bytes");
        }
        var padded = new byte[type.getFixedSize()];
        Arrays.fill(padded, 0, padding, (byte) (value.signum() < 0 ? -1 : 0));
        System.arraycopy(bytes, 0, padded, padding, bytes.length);
        return padded;
    }

    private static BigInteger unscaled(JsonNode node, int precision, int scale) {
        if (!node.isNumber() && !node.isTextual()) {
            throw Refusal.of("expected a decimal such as \"12.5\"");
        }
        try {
            return Numbers.unscaled(Numbers.parse(node.asText()), precision, scale);
        } catch (Numbers.Misfit e) {
            throw Refusal.of(e);
        }
    }
}
