package dev.signalbox.ml.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.ml.explain.Explanation.Dot;
import dev.signalbox.ml.explain.Explanation.Entry;
import dev.signalbox.ml.explain.SummaryPlot.Options;
import java.io.StringReader;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

final class SummaryPlotTest {
  private static Entry entry(String name, double importance) {
    return new Entry(name, importance, List.of(new Dot(importance, 1), new Dot(0, Double.NaN)));
  }

  private static String draw(boolean dots, int max, Entry... entries) {
    return SummaryPlot.draw(
        new Explanation("m", "d", List.of(entries)), new Options("t", dots, max, true, 0.5, true));
  }

  private static List<Element> elements(String svg, String tag) throws Exception {
    Document document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)));
    NodeList nodes = document.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  @Test
  void barsAreRankedLimitedAndProportional() throws Exception {
    String svg = draw(false, 2, entry("small", 1), entry("large", 10), entry("half", 5));
    assertThat(elements(svg, "text"))
        .map(Element::getTextContent)
        .containsSubsequence("m (2 of 3 features)", "large", "half")
        .doesNotContain("small");
    assertThat(elements(svg, "rect"))
        .filteredOn(bar -> bar.getAttribute("fill-opacity").equals("0.50"))
        .map(bar -> bar.getAttribute("width"))
        .containsExactly("520.0", "260.0");
  }

  @Test
  void featureNamesAreEscaped() throws Exception {
    String svg = draw(true, 9, entry("<script>&'\"%s\0雨😀", 1));
    assertThat(elements(svg, "script")).isEmpty();
    assertThat(elements(svg, "text"))
        .map(Element::getTextContent)
        .contains("<script>&'\"%s\uFFFD雨😀");
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, -3, 1e-20, 1e30, Double.NaN, Double.POSITIVE_INFINITY})
  void everyNumberGivesFiniteCoordinates(double importance) {
    assertThat(draw(false, 9, entry("a", importance)) + draw(true, 9, entry("a", importance)))
        .doesNotContainPattern("='[^']*(NaN|Infinity)");
  }

  @Test
  void theLargestPictureIsSmall() {
    Entry entry = new Entry("a", 1, Collections.nCopies(400, new Dot(1, 1)));
    assertThat(draw(true, 200, Collections.nCopies(200, entry).toArray(Entry[]::new)))
        .hasSizeBetween(100_000, 500_000);
  }
}
