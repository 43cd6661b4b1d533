package dev.signalbox.sql.extended;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page's attribute tables are generated. {@code -Dsignalbox.golden=write} rewrites them. */
final class ExtendedReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/extended-sql.md");
  private static final Pattern SECTION =
      Pattern.compile("(?s)(<!-- attributes: (\\w+) -->\n).*?(<!-- end -->)");

  /** By section of the page, the attributes that each estimator or statement accepts. */
  private static final Map<String, Map<String, List<AttributeSpec>>> CATALOGS =
      Map.of(
          "training",
          Map.of("", EvaluateAttributes.TRAINING),
          "xgboost",
          estimators("xgboost.*"),
          "boosted",
          estimators("BoostedTrees.*"),
          "nets",
          estimators("(DNN|Linear).*"),
          "kmeans",
          Map.of("", ClusterAttributes.ALL),
          "predict",
          Map.of("", PredictAttributes.ALL),
          "evaluate",
          Map.of("", EvaluateAttributes.ALL),
          "explain",
          Map.of("", ExplainAttributes.ALL),
          "optimize",
          Map.of("", OptimizeAttributes.ALL));

  private static Map<String, List<AttributeSpec>> estimators(String pattern) {
    Map<String, List<AttributeSpec>> catalogs = new LinkedHashMap<>();
    Arrays.stream(Estimator.values())
        .filter(estimator -> estimator.label().matches(pattern))
        .forEach(estimator -> catalogs.put(estimator.label(), estimator.ownAttributes()));
    return catalogs;
  }

  @Test
  void everyDefaultIsAValidValue() {
    CATALOGS.values().stream()
        .flatMap(section -> section.values().stream())
        .flatMap(List::stream)
        .forEach(
            spec ->
                assertThatNoException()
                    .as(spec.name())
                    .isThrownBy(() -> Attributes.defaultOf(spec).ifPresent(spec::check)));
  }

  @Test
  void tablesAreCurrent() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(SECTION.matcher(page).results()).hasSize(CATALOGS.size());
    String current =
        SECTION
            .matcher(page)
            .replaceAll(found -> "$1" + Matcher.quoteReplacement(table(found.group(2))) + "$3");
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      Files.writeString(PAGE, current);
    }
    assertThat(Files.readString(PAGE))
        .as("rewrite the page with -Dsignalbox.golden=write")
        .isEqualTo(current);
  }

  private static String table(String section) {
    Map<String, List<AttributeSpec>> catalogs = Objects.requireNonNull(CATALOGS.get(section));
    Map<AttributeSpec, List<String>> users = new LinkedHashMap<>();
    catalogs.forEach(
        (user, specs) ->
            specs.forEach(spec -> users.computeIfAbsent(spec, _ -> new ArrayList<>()).add(user)));
    StringBuilder table =
        new StringBuilder("| attribute | value | default | description |\n|---|---|---|---|\n");
    users.forEach(
        (spec, some) ->
            table.append(
                "| `%s` | %s | %s | %s%s |\n"
                    .formatted(
                        spec.name(),
                        spec.accepts(),
                        spec.defaultValue().isEmpty() ? "" : "`" + spec.defaultValue() + "`",
                        spec.description().replace("|", "\\|"),
                        some.size() == catalogs.size()
                            ? ""
                            : " Only " + String.join(", ", some) + ".")));
    return table.toString();
  }
}
