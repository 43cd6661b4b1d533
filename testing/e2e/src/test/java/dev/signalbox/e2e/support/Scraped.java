package dev.signalbox.e2e.support;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A response of /metrics. */
public record Scraped(String text) {
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  public static Scraped of(TestServer server) throws Exception {
    return new Scraped(ClusterClient.metrics(server));
  }

  private Stream<String> series(String metric) {
    return text.lines()
        .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"));
  }

  /** The values of a metric's series that have all labels, which are written as name="value". */
  public List<Double> values(String metric, String... labels) {
    return series(metric)
        .filter(line -> Stream.of(labels).allMatch(line::contains))
        .map(
            line ->
                Double.valueOf(
                    line.substring(line.lastIndexOf(' ') + 1).replace("Inf", "Infinity")))
        .toList();
  }

  public double sum(String metric, String... labels) {
    return values(metric, labels).stream().mapToDouble(value -> value).sum();
  }

  public Set<String> labels(String metric) {
    Set<String> names = new TreeSet<>();
    series(metric)
        .forEach(line -> LABEL.matcher(line).results().forEach(m -> names.add(m.group(1))));
    return names;
  }

  public Map<String, String> types() {
    Map<String, String> types = new TreeMap<>();
    text.lines()
        .filter(line -> line.startsWith("# TYPE "))
        .map(line -> line.split(" ", 4))
        .forEach(words -> types.put(words[2], words[3]));
    return types;
  }
}
