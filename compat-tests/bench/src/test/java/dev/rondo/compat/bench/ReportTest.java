package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class ReportTest {
    private static Result result(long... rates) {
        List<Work> turns = LongStream.of(rates)
                .mapToObj(rate -> new Work(rate, 1, new ProcessorTime.Use(1, 0, 0), 0, 0))
                .toList();
        return new Result("server", turns, new Generator.Figures(0, 0, 0), 0, "");
    }

    private static String ratio(Result rondo, Result peer) {
        return Report.text(Ratio.of(rondo, peer, Work::perSecond));
    }

    @Test
    void aDriftThatHitsBothServersIsNoNoise() {
        assertEquals("**0.90** (0.90 to 0.90)", ratio(result(90, 180, 360), result(100, 200, 400)));
    }

    @Test
    void aRatioWithinTheNoiseIsATie() {
        assertEquals("**tie:** 0.90 (0.68 to 1.19)", ratio(result(80, 90, 100), result(100, 100, 100)));
    }

    @Test
    void oneTurnHasNoNoiseAndNoTie() {
        assertEquals("**0.99**", ratio(result(99), result(100)));
    }

    @Test
    void theChartShowsALossAsLongAsAnEqualWin() throws Exception {
        String svg = Chart.draw(
                "<today> & here",
                List.of(
                        new Chart.Bar("form", "SET", "peer", new Ratio(0.25, 0.2, 0.3)),
                        new Chart.Bar("form", "GET", "peer", new Ratio(4, Double.NaN, Double.NaN))));

        DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
        assertTrue(svg.matches("(?s).*'slower'[^>]* width='(\\d+)'.*'faster'[^>]* width='\\1'.*"), svg);
    }
}
