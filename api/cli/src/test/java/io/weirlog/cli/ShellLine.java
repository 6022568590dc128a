package io.weirlog.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A line for a shell, as far as it takes to find the calls of `weirlog` in it: quotes, comments, pipes and lists.
final class ShellLine {
    private static final Set<String> BEFORE_COMMANDS = Set.of("$", "until", "while", "do", "then", "sudo", "export");

    private final String line;
    private final List<List<String>> commands = new ArrayList<>(List.of(new ArrayList<>()));
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;

    private ShellLine(String line) {
        this.line = line;
    }

    /// The arguments of each call of `weirlog`, also of those in pods and containers.
    static List<List<String>> calls(String line) {
        var shell = new ShellLine(line);
        shell.split();
        return shell.commands.stream()
                .flatMap(words -> arguments(words).stream())
                .toList();
    }

    private void split() {
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            switch (next) {
                case '\'', '"' -> i = quoted(next, i + 1);
                case '\\' -> {
                    i++;
                    add(i < line.length() ? line.charAt(i) : '\\');
                }
                case ' ', '\t' -> endWord();
                case '|', ';', '&', '(', ')' -> {
                    endWord();
                    commands.add(new ArrayList<>());
                }
                case '#' -> {
                    if (!inWord) {
                        return; // The rest is a comment.
                    }
                    add(next);
                }
                default -> add(next);
            }
        }
        endWord();
    }

    private int quoted(char quote, int from) {
        int end = line.indexOf(quote, from);
        int to = end < 0 ? line.length() : end;
        word.append(line, from, to);
        inWord = true;
        return to;
    }

    private void add(char next) {
        word.append(next);
        inWord = true;
    }

    private void endWord() {
        if (inWord) {
            commands.getLast().add(word.toString());
        }
        word.setLength(0);
        inWord = false;
    }

    private static Optional<List<String>> arguments(List<String> words) {
        int at = 0;
        while (at < words.size()
                && (BEFORE_COMMANDS.contains(words.get(at)) || words.get(at).matches("[A-Z_]+=.*"))) {
            at++;
        }
        var rest = words.subList(at, words.size());
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        return switch (rest.getFirst()) {
            case "weirlog", "./weirlog", "bin/weirlog" ->
                Optional.of(withoutRedirections(rest.subList(1, rest.size())));
            case "kubectl" -> after(rest, rest.indexOf("--") + 1);
            // The image's entry point is the command itself.
            case "podman", "docker" -> rest.contains("exec") ? inContainer(rest) : ofImage(rest);
            default -> Optional.empty();
        };
    }

    /// `exec [OPTIONS] CONTAINER COMMAND`: no option used here has a value of its own.
    private static Optional<List<String>> inContainer(List<String> words) {
        int at = words.indexOf("exec") + 1;
        while (at < words.size() && words.get(at).startsWith("-")) {
            at++;
        }
        return after(words, at + 1);
    }

    private static Optional<List<String>> ofImage(List<String> words) {
        for (int at = 0; words.contains("run") && at < words.size() - 1; at++) {
            if (words.get(at).startsWith("weirlog:") && !words.get(at - 1).equals("-v")) {
                return Optional.of(withoutRedirections(words.subList(at + 1, words.size())));
            }
        }
        return Optional.empty();
    }

    private static Optional<List<String>> after(List<String> words, int at) {
        return at == 0 || at >= words.size() ? Optional.empty() : arguments(words.subList(at, words.size()));
    }

    private static List<String> withoutRedirections(List<String> words) {
        return words.stream().takeWhile(word -> !word.matches("\\d?[<>].*")).toList();
    }
}
