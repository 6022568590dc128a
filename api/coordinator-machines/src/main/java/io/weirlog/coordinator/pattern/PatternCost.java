package io.weirlog.coordinator.pattern;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Estimates from its text what a pattern costs RE2/J, which has no limits of its own: it expands counted repetitions,
/// and recurses while it compiles and matches.
///
/// The tokens must end where those of RE2/J end, or a repetition would count for the wrong operand. The estimate of an
/// invalid pattern does not matter, because RE2/J rejects it before it expands anything.
final class PatternCost {
    /// The heap of an instruction, with its places in the matcher's queues.
    private static final long INSTRUCTION_BYTES = 128;
    /// The matcher has up to two threads for an instruction, and each has two positions for every capturing group.
    private static final long CAPTURE_BYTES = 16;
    /// Each use of a class such as `\pL` has its own table.
    private static final long UNICODE_CLASS_BYTES = 8 << 10;
    /// A class, group, flag or repetition can make the parser recurse, whose frames are larger than the matcher's.
    private static final int PARSER_DEPTH = 8;

    private static final String CHARACTER = "(?>\\\\(?:x\\{\\w*+\\}|x..|[0-7]{1,3}|.)|.)";
    private static final String NAMED_CLASS = "\\\\[dDsSwW]|\\\\[pP](?:\\{[^}]*+\\}?|.)";
    private static final String CLASS_ITEM =
            "(?>\\[:\\^?[a-z]++:\\]|" + NAMED_CLASS + "|" + CHARACTER + "(?:-(?!\\])" + CHARACTER + ")?)";
    private static final String COUNT = "0|[1-9]\\d{0,3}";
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "\\\\Q(?<quoted>.*?)(?:\\\\E|\\z)",
                    "(?<class>\\.|" + NAMED_CLASS + "|\\[\\^?+" + CLASS_ITEM + "(?:(?!\\])" + CLASS_ITEM + ")*+\\]?)",
                    "(?<flags>\\(\\?[imsU-]*+\\))",
                    "(?<open>\\((?:\\?[imsU-]*+:|\\?P?<\\w*+>)?)",
                    "\\{(?<min>" + COUNT + ")(?:,(?<max>" + COUNT + ")?)?\\}\\??",
                    "[*+?]\\??",
                    CHARACTER),
            Pattern.DOTALL);

    private final Deque<Alternatives> enclosing = new ArrayDeque<>();
    private final String text;
    private Alternatives current = new Alternatives();
    private long captures;
    /// The number of `|`. All count towards the depth, because the parser joins nested alternatives into one chain.
    private long bars;

    /// A subexpression. Its numbers saturate, so that nested repetitions cannot overflow them.
    ///
    /// @param jumps the instructions that consume no character, at each of which the matcher recurses
    private record Part(long instructions, long jumps, long depth, boolean matchesEmpty) {
        static final Part NOTHING = new Part(0, 0, 0, true);
        static final Part LITERAL = new Part(1, 0, 0, false);
        static final Part CLASS = new Part(1, 0, PARSER_DEPTH, false);
        static final Part ANCHOR = new Part(1, 1, 2, true);
        static final Part BAR = new Part(0, 2, 0, true);
        static final Part PARENTHESES = new Part(2, 2, PARSER_DEPTH, true);

        Part {
            instructions = Math.min(instructions, Integer.MAX_VALUE);
            jumps = Math.min(jumps, Integer.MAX_VALUE);
            depth = Math.min(depth, Integer.MAX_VALUE);
        }

        Part then(Part next) {
            return new Part(
                    instructions + next.instructions,
                    jumps + next.jumps,
                    depth + next.depth,
                    matchesEmpty && next.matchesEmpty);
        }

        Part or(Part other) {
            return new Part(
                    instructions + other.instructions + 2,
                    jumps + other.jumps,
                    Math.max(depth, other.depth),
                    matchesEmpty || other.matchesEmpty);
        }

        /// The compiler nests the optional copies. The matcher recurses through all copies that match the empty text.
        Part repeated(long min, long max) {
            long copies = Math.max(1, Math.max(min, max));
            long optional = copies - min;
            return new Part(
                    copies * instructions + optional + 1,
                    copies * jumps + optional + 1,
                    depth + PARSER_DEPTH + 2 * optional + (matchesEmpty ? (copies - 1) * jumps : 0),
                    matchesEmpty || min == 0);
        }
    }

    /// The content of a group, as far as it has been read.
    private static final class Alternatives {
        private Part finished = new Part(0, 0, 0, false);
        private Part sequence = Part.NOTHING;
        /// The operand of a repetition that may follow. It is not yet in `sequence`.
        private Part last = Part.NOTHING;

        void append(Part next) {
            sequence = sequence.then(last);
            last = next;
        }

        void beginNext() {
            finished = whole().then(Part.BAR);
            sequence = Part.NOTHING;
            last = Part.NOTHING;
        }

        Part whole() {
            return finished.or(sequence.then(last));
        }
    }

    PatternCost(String text) {
        this.text = text;
        var token = TOKEN.matcher(text);
        while (token.find()) {
            read(token);
        }
        while (!enclosing.isEmpty()) {
            close();
        }
    }

    /// The heap that the program and one matcher take. Each byte of the text counts as at least one instruction,
    /// because the parser's time grows with the square of the length.
    long bytes() {
        long instructions = Math.max(current.whole().instructions(), text.getBytes(StandardCharsets.UTF_8).length);
        return instructions * (INSTRUCTION_BYTES + captures * CAPTURE_BYTES)
                + UNICODE_CLASS.matcher(text).results().count() * UNICODE_CLASS_BYTES;
    }

    /// The depth of the recursion, in frames of the matcher.
    long depth() {
        return current.whole().depth() + bars;
    }

    private void read(Matcher token) {
        if (token.group("quoted") != null) {
            token.group("quoted").chars().forEach(_ -> current.append(Part.LITERAL));
        } else if (token.group("class") != null) {
            current.append(Part.CLASS);
        } else if (token.group("flags") != null) {
            // Flags are no operand: a repetition after them applies to the part before them.
            current.sequence = current.sequence.then(Part.PARENTHESES);
        } else if (token.group("open") != null) {
            captures += token.group().endsWith(":") ? 0 : 1;
            enclosing.push(current);
            current = new Alternatives();
        } else if (token.group("min") != null) {
            long min = Long.parseLong(token.group("min"));
            current.last =
                    current.last.repeated(min, token.group("max") == null ? min : Long.parseLong(token.group("max")));
        } else {
            readSimple(token.group());
        }
    }

    private void readSimple(String token) {
        switch (token) {
            case "*", "*?", "?", "??" -> current.last = current.last.repeated(0, 1);
            case "+", "+?" -> current.last = current.last.repeated(1, 1);
            case "^", "$", "\\A", "\\z", "\\b", "\\B" -> current.append(Part.ANCHOR);
            case ")" -> close();
            case "|" -> {
                bars++;
                current.beginNext();
            }
            default -> current.append(Part.LITERAL);
        }
    }

    private void close() {
        if (!enclosing.isEmpty()) {
            var group = current.whole().then(Part.PARENTHESES);
            current = enclosing.pop();
            current.append(group);
        }
    }
}
