package dev.signalbox.e2e.projects;

import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A random dbt project of several chains: a seed, a staging model, a model of a random kind, and a
 * mart that also reads an earlier chain. Each number in its files can be edited, and each model
 * fails while the table {@code faults} names one of its rows.
 */
final class GeneratedDbtProject {
  static final int CHAINS = 6;
  private static final int DAYS = 4;
  private static final String APPEND = "materialized='incremental'";

  private final Random random;
  private final LocalDate today = LocalDate.now(ZoneOffset.UTC);
  private final Map<String, Integer> numbers = new TreeMap<>();
  private final List<String> kinds;
  private final List<String> stagingKinds = new ArrayList<>();
  private final List<Integer> joined = new ArrayList<>();

  GeneratedDbtProject(Random random) {
    this.random = random;
    String batched =
        APPEND
            + ", incremental_strategy='microbatch', unique_key=('id' if target.type == 'postgres' else none), event_time='ts', batch_size='day', concurrent_batches=false, begin='"
            + today.minusDays(DAYS)
            + "'";
    kinds =
        new ArrayList<>(
            List.of(
                "materialized='table'",
                "materialized='view'",
                APPEND,
                APPEND + ", unique_key='id'",
                batched,
                batched));
    Collections.shuffle(kinds, random);
    for (int chain = 0; chain < CHAINS; chain++) {
      stagingKinds.add(pick("table", "table", "view", "ephemeral"));
      joined.add(random.nextInt(chain + 1));
    }
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private int number(String name) {
    return numbers.getOrDefault(name, 1);
  }

  /** Changes random constants in the project, and returns their names. */
  Set<String> edit() {
    Set<String> edited = new TreeSet<>();
    for (int i = 0; i < 4; i++) {
      edited.add(pick("seed", "macro", "model", "mart", "config", "env") + random.nextInt(CHAINS));
    }
    edited.add(pick("var", "start", "end", "end", "nothing", "nothing", "nothing"));
    edited.forEach(name -> numbers.put(name, number(name) + 1 + random.nextInt(1000)));
    return edited;
  }

  /** Random rows for the {@code faults} table, which makes models fail. "last" always fails. */
  String faults() {
    return IntStream.range(0, CHAINS)
        .mapToObj(
            chain ->
                "('%s%d', %d), "
                    .formatted(
                        pick("mid", "mid", "mart", "test", "none"),
                        chain,
                        1 + random.nextInt(DAYS)))
        .collect(Collectors.joining("", "", "('last', 1)"));
  }

  Map<String, String> environment() {
    return IntStream.range(0, CHAINS)
        .boxed()
        .collect(
            Collectors.toMap(chain -> "N" + chain, chain -> String.valueOf(number("env" + chain))));
  }

  /** The model that adds its rows each time that it runs. */
  String appending() {
    return "mid" + kinds.indexOf(APPEND);
  }

  /** All tables, or only those that do not read the appending model. */
  List<String> tables(boolean all) {
    int appended = all ? -1 : kinds.indexOf(APPEND);
    List<String> tables = new ArrayList<>(List.of("started", "ended"));
    for (int chain = 0; chain < CHAINS; chain++) {
      if (chain != appended) {
        tables.addAll(
            joined.get(chain) == appended
                ? List.of("mid" + chain)
                : List.of("mid" + chain, "mart" + chain));
      }
    }
    return tables;
  }

  void writeTo(Project project) throws IOException {
    StringBuilder settings =
        new StringBuilder(
            "name: g\nprofile: g\nvars: {n: %d}\non-run-start: %s\non-run-end: %s\nmodels:\n  g:\n"
                .formatted(number("var"), hook("start"), hook("end")));
    for (int chain = 0; chain < CHAINS; chain++) {
      settings.append(
          "    mart%d: {+materialized: table, +post-hook: 'update {{ this }} set v = v + %d'}\n"
              .formatted(chain, number("config" + chain)));
      for (var file : files(chain).entrySet()) {
        project.write(
            file.getKey().replace("#", "" + chain), file.getValue().replace("#", "" + chain));
      }
    }
    project.write("dbt/dbt_project.yml", settings.toString());
    // Use delete and insert, because the tests' PostgreSQL version has no MERGE.
    project.write(
        "dbt/macros/batch.sql",
        "{% macro postgres__get_incremental_microbatch_sql(a) %}{{ return(get_incremental_delete_insert_sql(a)) }}{% endmacro %}");
    project.write(
        "dbt/tests/last.sql", "select 1 from faults where name = 'last' -- {{ ref('mart0') }}\n");
  }

  private static String fault(String model) {
    return "cast(coalesce((select max(name) from faults f where name = '"
        + model
        + "#' and f.id = s.id), '0') as int)";
  }

  private String hook(String name) {
    return "['create table if not exists %1$s (id int, v int)', 'delete from %1$s', 'insert into %1$s values (1, %2$d)']"
        .formatted("{{ target.schema }}." + name + "ed", number(name));
  }

  private Map<String, String> files(int chain) {

    return Map.of(
        "dbt/seeds/seed#.csv",
        IntStream.rangeClosed(1, DAYS)
            .mapToObj(
                id -> "%d,%d,%s\n".formatted(id, id * number("seed" + chain), today.minusDays(id)))
            .collect(Collectors.joining("", "id,v,d\n", "")),
        "dbt/macros/m#.sql",
        "{% macro outer#() %}{{ inner#() }}{% endmacro %}{% macro inner#() %}"
            + number("macro" + chain)
            + " + {{ env_var('N#') }}{% endmacro %}",
        "dbt/models/stg#.sql",
        "{{ config(event_time='ts', materialized='"
            + stagingKinds.get(chain)
            + "') }} select id, d + interval '12 hours' as ts, v + {{ var('n') }} {% if execute %} + {{ outer#() }} {% endif %} + (select v from {{ target.schema }}.started) as v from {{ ref('seed#') }}",
        "dbt/models/mid#.sql",
        "{{ config(%s) }} with s as (select * from {{ ref('stg#') }}) select id, ts, v + %d + %s as v from s"
            .formatted(kinds.get(chain), number("model" + chain), fault("mid")),
        "dbt/models/mart#.sql",
        "select s.id, s.v + o.v + %d + %s as v from {{ ref('mid#') }} s join {{ ref('mid%d') }} o on s.id = o.id"
            .formatted(number("mart" + chain), fault("mart"), joined.get(chain)),
        "dbt/tests/test#.sql",
        "select 1 from {{ ref('mid#') }} join faults using (id) where name = 'test#'");
  }
}
