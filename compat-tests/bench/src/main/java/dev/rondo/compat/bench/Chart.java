package dev.rondo.compat.bench;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;

/**
 * Draws the ratios of throughput as an SVG. Bars begin at 1 on a logarithmic axis, so half the rate is as long a bar as
 * twice the rate. The picture follows the reader's light or dark theme. It has its own background, since the page
 * around it may have the other theme.
 */
final class Chart {
    private static final int WIDTH = 860;
    private static final int MARGIN = 16;
    private static final int ROW = 20;
    private static final int PEER_X = 270;
    private static final int VERDICT_X = 410;
    /** The place of the ratio 1. */
    private static final int MIDDLE_X = 635;

    private static final int PIXELS_PER_DOUBLING = 40;
    /** The axis goes from 1/32 to 32. Longer bars are cut. */
    private static final int DOUBLINGS = 5;

    private static final String STYLE = """
            <style>
            text { font: 13px sans-serif; fill: #1f2328 }
            .heading { font-weight: bold } .number { text-anchor: end } .tick { text-anchor: middle }
            .page { fill: #ffffff } .grid { stroke: #d0d7de } .ink { stroke: #1f2328 }
            .faster { fill: #4393e6 } .slower { fill: #e8833a } .tie { fill: #8c959f }
            @media (prefers-color-scheme: dark) {
              text { fill: #e6edf3 } .page { fill: #0d1117 } .grid { stroke: #30363d } .ink { stroke: #e6edf3 }
            }
            </style>
            """;

    /** Rondo's throughput under one load, divided by that of a peer. */
    record Bar(String form, String load, String peer, Ratio ratio) {}

    private final StringBuilder body = new StringBuilder();
    /** The baseline of the present row. */
    private int y = MARGIN - ROW / 2;

    private Chart() {}

    /** @param caption says when and where the bars were measured */
    static String draw(String caption, List<Bar> bars) {
        return new Chart().drawAll(caption, bars);
    }

    private String drawAll(String caption, List<Bar> bars) {
        line("heading", "Requests a second: Rondo divided by a server with the same copies and durability");
        line("", caption);
        line("", "Orange is slower, blue is faster. A thin line shows the noise, and a ratio within it is a tie.");
        axis();
        String form = "";
        for (Bar bar : bars) {
            if (!bar.form.equals(form)) {
                form = bar.form;
                y += ROW / 2;
                line("heading", form);
            }
            row(bar);
        }
        axis();
        int height = y + MARGIN;
        return String.format(Locale.ROOT, """
                <svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'>
                %3$s<rect class='page' width='%1$d' height='%2$d' rx='6'/>
                %4$s</svg>
                """, WIDTH, height, STYLE, body);
    }

    private void axis() {
        y += ROW + ROW / 4;
        for (int doublings = -DOUBLINGS; doublings <= DOUBLINGS; doublings++) {
            String label = (doublings < 0 ? "1/" : "") + (1 << Math.abs(doublings));
            text("tick", MIDDLE_X + doublings * PIXELS_PER_DOUBLING, label);
        }
    }

    private void row(Bar bar) {
        Ratio ratio = bar.ratio;
        line("", bar.load);
        text("", PEER_X, bar.peer);
        text("number heading", VERDICT_X, ratio.isTie() ? "tie" : Report.number(ratio.value(), 2));
        int middleY = y - ROW / 4;
        for (int doublings = -DOUBLINGS; doublings <= DOUBLINGS; doublings++) {
            int x = MIDDLE_X + doublings * PIXELS_PER_DOUBLING;
            stroke(doublings == 0 ? "ink" : "grid", x, middleY - ROW / 2, x, middleY + ROW / 2);
        }
        int endX = xOf(ratio.value());
        add(
                "<rect class='%s' x='%d' y='%d' width='%d' height='%d'/>",
                ratio.isTie() ? "tie" : ratio.value() < 1 ? "slower" : "faster",
                Math.min(endX, MIDDLE_X),
                middleY - ROW / 4,
                Math.abs(endX - MIDDLE_X),
                ROW / 2);
        if (ratio.hasNoise()) {
            stroke("ink", xOf(ratio.low()), middleY, xOf(ratio.high()), middleY);
        }
    }

    private static int xOf(double ratio) {
        double doublings = Math.max(-DOUBLINGS, Math.min(DOUBLINGS, Math.log(ratio) / Math.log(2)));
        return MIDDLE_X + (int) Math.round(doublings * PIXELS_PER_DOUBLING);
    }

    /** Begins a row with this text. */
    private void line(String style, String content) {
        y += ROW;
        text(style, MARGIN, content);
    }

    private void text(String style, int x, String content) {
        String escaped = content.replace("&", "&amp;").replace("<", "&lt;");
        add("<text class='%s' x='%d' y='%d'>%s</text>", style, x, y, escaped);
    }

    private void stroke(String style, int fromX, int fromY, int toX, int toY) {
        add("<path class='%s' d='M%d %dL%d %d'/>", style, fromX, fromY, toX, toY);
    }

    @FormatMethod
    private void add(String format, Object... values) {
        body.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
