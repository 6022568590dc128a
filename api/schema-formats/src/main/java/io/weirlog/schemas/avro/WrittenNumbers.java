package io.weirlog.schemas.avro;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NumericNode;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Builds a record's tree, in which `asText` returns each fraction as it was written. A double would lose digits, and
/// a `BigDecimal` the sign of zero.
final class WrittenNumbers extends JsonNodeFactory {
    private final transient JsonParser parser;

    WrittenNumbers(JsonParser parser) {
        this.parser = parser;
    }

    @Override
    public NumericNode numberNode(double value) {
        try {
            return new Fraction(value, parser.getText());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Fraction extends DoubleNode {
        private final String text;

        Fraction(double value, String text) {
            super(value);
            this.text = text;
        }

        @Override
        public String asText() {
            return text;
        }
    }
}
