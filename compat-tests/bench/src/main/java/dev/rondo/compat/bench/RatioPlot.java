package dev.rondo.compat.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws ratios as bars that begin at 1: to the right where Rondo is faster, to the left where it is slower. */
final class RatioPlot {
    private static final int WIDTH = 720;
    private static final int LINE_HEIGHT = 22;
    private static final int BAR_HEIGHT = 14;
    private static final int MARGIN = 12;
    /** The place of ratio 1. */
    private static final int AXIS = 450;
    /** The length of the longest bar. It stands for a ratio of 2 or 1/2, unless there are more extreme ones. */
    private static final int LONGEST_BAR = 200;

    private static final String FASTER = "#1a7f37";
    private static final String SLOWER = "#cf222e";

    /** @param ratio NaN for a heading */
    private record Line(String text, double ratio) {}

    private final List<Line> lines = new ArrayList<>();

    void heading(String text) {
        lines.add(new Line(text, Double.NaN));
    }

    /** @param ratio the throughput of Rondo divided by that of the other server */
    void bar(String text, double ratio) {
        lines.add(new Line(text, ratio));
    }

    /** The scale is logarithmic, so that twice as slow looks as large as twice as fast. */
    String toSvg() {
        double extreme = lines.stream()
                .filter(line -> !Double.isNaN(line.ratio))
                .mapToDouble(line -> Math.abs(Math.log(line.ratio)))
                .reduce(Math.log(2), Math::max);
        int height = (lines.size() + 1) * LINE_HEIGHT + MARGIN;
        StringBuilder svg = new StringBuilder();
        append(svg, "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d'", WIDTH, height);
        append(svg, " font-family='sans-serif' font-size='13'>");
        append(svg, "<rect width='100%%' height='100%%' fill='white'/>");
        text(svg, AXIS - MARGIN, LINE_HEIGHT, "text-anchor='end' fill='" + SLOWER + "'", "Rondo is slower");
        text(svg, AXIS + MARGIN, LINE_HEIGHT, "fill='" + FASTER + "'", "Rondo is faster (ratio of requests/s)");
        for (int i = 0; i < lines.size(); i++) {
            draw(svg, lines.get(i), (i + 2) * LINE_HEIGHT, LONGEST_BAR / extreme);
        }
        append(svg, "<path d='M%d %d V%d' stroke='#57606a'/>", AXIS, MARGIN, height - MARGIN / 2);
        append(svg, "</svg>");
        return svg.toString();
    }

    private static void draw(StringBuilder svg, Line line, int y, double scale) {
        if (Double.isNaN(line.ratio)) {
            text(svg, MARGIN, y, "font-weight='bold'", line.text);
            return;
        }
        boolean isFaster = line.ratio >= 1;
        long length = Math.round(Math.abs(Math.log(line.ratio)) * scale);
        text(svg, 2 * MARGIN, y, "", line.text);
        append(
                svg,
                "<rect x='%d' y='%d' width='%d' height='%d' fill='%s'/>",
                isFaster ? AXIS : AXIS - length,
                y - BAR_HEIGHT + 2,
                length,
                BAR_HEIGHT,
                isFaster ? FASTER : SLOWER);
        text(svg, AXIS + (isFaster ? length : 0) + MARGIN / 2, y, "", String.format(Locale.ROOT, "%.2f", line.ratio));
    }

    private static void text(StringBuilder svg, long x, int y, String attributes, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        append(svg, "<text x='%d' y='%d' %s>%s</text>", x, y, attributes, escaped);
    }

    private static void append(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
