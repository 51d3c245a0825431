package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Measurement;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

class ComparisonTest {
    private final Contender peer = new Contender("peer", List.of());
    private final Contender rondo = new Contender("Rondo", List.of());

    private static Contender.Result result(double requestsPerSecond, double serverUs) {
        return new Contender.Result(new Measurement(requestsPerSecond, 1, 2), serverUs, 0.5);
    }

    /** The speed of a machine drifts, so only results of the same round are compared. */
    @Test
    void aRatioIsTheMedianOfTheRatiosOfTheRounds() {
        Comparison row = new Comparison("SET", Workload.ofSeconds("SET", 16, 50, 100, 1000));
        row.add(peer, result(1000, 4));
        row.add(rondo, result(2000, 2));
        row.add(peer, result(2000, 2));
        row.add(rondo, result(1000, 3));
        row.add(peer, result(4000, 5));
        row.add(rondo, result(6000, 4));
        assertEquals(
                "| SET | 16 | 2,000 | 2,000 | **1.50** | 1.00 / 1.00 | 2.00 / 2.00 | 4.00 / 3.00 | **0.80** | 0.50 / 0.50 |",
                row.line(peer, rondo));
    }

    @Test
    void largeValuesNeitherFillTheMemoryNorTakeMinutes() {
        Workload load = Workload.ofSeconds("SET", 16, 50, 100_000, 100_000);
        assertTrue(load.keys() < 3000 && load.requests() < 25_000, load::toString);
    }

    @Test
    void theThroughputOfARoundIsAllRequestsDividedByAllTime() {
        Measurement round = Measurement.combined(List.of(new Measurement(1000, 3, 6), new Measurement(3000, 1, 2)));

        assertEquals(1500, round.requestsPerSecond(), 1e-9);
        assertEquals(6, round.p99Ms());
    }

    @Test
    void onlyLongRunsAgainstOneNodeAreDividedIntoTurns() {
        Comparison smallValues = new Comparison("SET", Workload.ofSeconds("SET", 100, 50, 100, 1000));
        Comparison largeValues = new Comparison("SET", Workload.ofSeconds("SET", 100, 50, 100_000, 1000));

        assertEquals(5, smallValues.turnsPerRound(false));
        assertEquals(1, smallValues.turnsPerRound(true));
        assertEquals(1, largeValues.turnsPerRound(false));
    }

    @Test
    void aClusterWithoutPipelinesHasSeveralTurns() {
        assertEquals(3, new Comparison("GET", Workload.ofSeconds("GET", 1, 50, 100, 1000)).turnsPerRound(true));
    }

    @Test
    void halfAsFastLooksAsLargeAsTwiceAsFast() throws Exception {
        RatioPlot plot = new RatioPlot();
        plot.heading("<A & B>");
        plot.bar("slow", 0.5);
        plot.bar("fast", 2);
        Document svg = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(plot.toSvg())));
        Element slow = (Element) svg.getElementsByTagName("rect").item(1);
        Element fast = (Element) svg.getElementsByTagName("rect").item(2);
        assertEquals(number(fast, "width"), number(slow, "width"));
        assertEquals(number(fast, "x"), number(slow, "x") + number(slow, "width"));
        assertTrue(svg.getDocumentElement().getTextContent().contains("<A & B>"));
    }

    private static int number(Element element, String attribute) {
        return Integer.parseInt(element.getAttribute(attribute));
    }
}
