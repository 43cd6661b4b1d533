package dev.signalbox.testrunner;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Each test belongs to exactly one suite: the first of these that it has as a JUnit tag. */
enum Suite {
  ARGO(Stage.CONTAINERS, 9_999, "needs root, Kubernetes and the programs of a real Argo"),
  KUBERNETES(Stage.CONTAINERS, 9_999, "needs root and the programs of Kubernetes"),
  DOCKER(Stage.CONTAINERS, 9_999, "needs root and Docker"),
  PACKAGES(Stage.SHARED, 9_999, "needs root, builds the packages and installs them"),
  LEGACY(Stage.SHARED, 9_999, "builds a release before the previous one from git history"),
  UPGRADE(Stage.SHARED, 9_999, "builds the previous release from git history"),
  AIRFLOW(Stage.ALONE, 9_999, "installs Airflow"),
  PYTHON(Stage.SHARED, 9_999, "needs Python and installs packages"),
  S3(Stage.ALONE, 9_999, "needs SeaweedFS, and root for its chaos test"),
  MACHINES(Stage.SHARED, 9_999, "needs root, to make separate machines of namespaces"),
  CHAOS(Stage.ALONE, 9_999, "needs root, and keeps two cores busy"),
  PLANTS(Stage.ALONE, 9_999, "needs root, and runs the chaos test once for each planted bug"),
  PROXY(Stage.BROWSERS, 9_999, "needs HAProxy, nginx and Chromium"),
  DATABASES(Stage.SHARED, 9_999, "needs MySQL 8 and PgBouncer"),
  WAREHOUSES(Stage.SHARED, 9_999, "needs Trino, Spark and ClickHouse's engine"),
  DBT(Stage.SHARED, 9_999, "needs root and Python, and installs dbt"),
  KEYCLOAK(Stage.SHARED, 9_999, "downloads and starts Keycloak"),
  MONITORING(Stage.SHARED, 9_999, "needs promtool"),
  BROWSER(Stage.BROWSERS, 9_999, "needs Chromium"),
  ROOT(Stage.SHARED, 9_999, "needs root, to mount disks and trace processes"),
  LONG(Stage.SHARED, 9_999, "takes long"),
  EXHAUSTIVE(Stage.SHARED, 9_999, "more cases of what the default suite samples"),
  DEFAULT(Stage.SHARED, 9_999, "needs only a JDK");

  private final Stage stage;
  private final int budget;
  private final String description;

  Suite(Stage stage, int budget, String description) {
    this.stage = stage;
    this.budget = budget;
    this.description = description;
  }

  static Suite of(List<String> tags) {
    return Stream.of(values())
        .filter(suite -> tags.contains(suite.tag()))
        .findFirst()
        .orElse(DEFAULT);
  }

  static Suite named(String tag) {
    Suite suite = of(List.of(tag));
    if (!suite.tag().equals(tag)) {
      throw new IllegalArgumentException(
          "no suite \"" + tag + "\"; there are " + Stream.of(values()).map(Suite::tag).toList());
    }
    return suite;
  }

  String tag() {
    return name().toLowerCase(Locale.ROOT);
  }

  String description() {
    return description;
  }

  Stage stage() {
    return stage;
  }

  /** The CPU time that the suite may take, in multiples of the {@link ReferenceWorkload}. */
  int budget() {
    return budget;
  }
}
