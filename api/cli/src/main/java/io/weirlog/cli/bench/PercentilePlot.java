package io.weirlog.cli.bench;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/// Plots latency by percentile as SVG. The percentile axis is logarithmic, to show the tail.
public final class PercentilePlot {
    private static final int WIDTH = 720;
    private static final int HEIGHT = 400;
    private static final int LEFT = 70;
    private static final int BOTTOM = 50;
    private static final int TOP = 40;
    private static final int RIGHT = 20;
    private static final int LINES = 5;
    private static final int POINTS_A_STEP = 40;
    private static final String[] NAMES = {"0 %", "90 %", "99 %", "99.9 %", "99.99 %", "99.999 %", "99.9999 %"};

    private PercentilePlot() {}

    /// @param micros the latencies in microseconds
    /// @param title the text above the plot
    public static String svg(Histogram micros, String title) {
        // Omit percentiles for which there are too few records.
        var steps = Math.clamp((int) Math.log10((double) Math.max(1, micros.getTotalCount())), 1, NAMES.length - 1);
        var millisMax = roundedUp(Math.max(1, micros.getMaxValue()) / 1e3);
        var svg = new StringBuilder()
                .append(String.format(
                        Locale.ROOT,
                        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
                                + " font-size=\"12\">%n",
                        WIDTH,
                        HEIGHT))
                .append("<rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n")
                .append(text(WIDTH / 2.0, TOP / 2.0, "middle", escaped(title)));
        for (var line = 0; line <= LINES; line++) {
            var millis = millisMax * line / LINES;
            svg.append(line(LEFT, y(millis, millisMax), WIDTH - RIGHT, y(millis, millisMax)))
                    .append(text(
                            LEFT - 8, y(millis, millisMax) + 4, "end", String.format(Locale.ROOT, "%.4g ms", millis)));
        }
        for (var step = 0; step <= steps; step++) {
            svg.append(line(x(step, steps), TOP, x(step, steps), HEIGHT - BOTTOM))
                    .append(text(x(step, steps), HEIGHT - BOTTOM + 20, "middle", NAMES[step]));
        }
        var points = IntStream.rangeClosed(0, steps * POINTS_A_STEP)
                .mapToObj(point -> {
                    var step = (double) point / POINTS_A_STEP;
                    var millis = micros.getValueAtPercentile(100 * (1 - Math.pow(10, -step))) / 1e3;
                    return String.format(Locale.ROOT, "%.1f,%.1f", x(step, steps), y(millis, millisMax));
                })
                .collect(Collectors.joining(" "));
        return svg.append(String.format(
                        Locale.ROOT,
                        "<polyline fill=\"none\" stroke=\"#0b63c4\" stroke-width=\"2\" points=\"%s\"/>%n",
                        points))
                .append("</svg>\n")
                .toString();
    }

    private static double x(double step, int steps) {
        return LEFT + step / steps * (WIDTH - LEFT - RIGHT);
    }

    private static double y(double millis, double millisMax) {
        return HEIGHT - BOTTOM - millis / millisMax * (HEIGHT - BOTTOM - TOP);
    }

    /// Rounds up to 1, 2 or 5 times a power of ten.
    static double roundedUp(double value) {
        var power = Math.pow(10, Math.floor(Math.log10(value)));
        for (var factor : new int[] {1, 2, 5}) {
            if (value <= factor * power) {
                return factor * power;
            }
        }
        return 10 * power;
    }

    private static String line(double fromX, double fromY, double toX, double toY) {
        return String.format(
                Locale.ROOT,
                "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#ddd\"/>%n",
                fromX,
                fromY,
                toX,
                toY);
    }

    private static String text(double x, double y, String anchor, String words) {
        return String.format(
                Locale.ROOT, "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, words);
    }

    private static String escaped(String words) {
        return words.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
