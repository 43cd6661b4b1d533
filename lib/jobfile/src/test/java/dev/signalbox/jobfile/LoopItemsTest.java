package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.SecretReferences;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.ItemHash;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An item that looks like a template stays text, and never becomes a reference. */
class LoopItemsTest {
  private static final String ECHO = "command: [echo, '${each}', '{${each}}']";

  private static JobDriver loop(FeatureLevel level, String body, String item) {
    JobDriver jobs = new JobDriver(level);
    jobs.register("{name: other, params: {f: x}, tasks: {t: {command: [echo, '${params.f}']}}}");
    jobs.submit(
        """
        version: 2
        params: {p: secret}
        tasks:
          list: {script: x}
          use: {needs: list, for-each: '${tasks.list.names}', %s}
        """
            .formatted(body));
    String json = item.startsWith("{") ? "[" + item + "]" : JsonArray.of(List.of(item, "b"));
    jobs.output("list", "names", json);
    return jobs;
  }

  private static int storedItems(String item) {
    return StoredValue.of(TypedValue.ofJson(JsonArray.of(List.of(item)))).items();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders_${date}.csv", "a${b.csv", "${}", "${file.name}", "${eachday}"})
  void anItemWithBracesStaysAsItIs(String item) throws ExpressionException {
    String nested = "params: {f: '${each}'}, job: {tasks: {t: {command: [echo, '${params.f}']}}}";

    assertThat(loop(FeatureLevel.CURRENT, ECHO, item).arguments("use.1"))
        .containsExactly(item, "{" + item + "}");
    assertThat(loop(FeatureLevel.CURRENT, nested, item).arguments("use.1.t")).containsExactly(item);
    assertThat(storedItems(item)).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"${params.p}", "${secrets.key", "a${", "${sec", "${each}", "${a${vars.v}"})
  void anItemThatLooksLikeAReferenceIsData(String item) throws ExpressionException {
    String inline = "params: {f: '${each}'}, job: {tasks: {t: {command: [echo, '${params.f}']}}}";
    JobDriver jobs = loop(FeatureLevel.CURRENT, ECHO, item);
    int task = jobs.run().spec().indexOf("use.1");

    assertThat(jobs.arguments("use.1")).containsExactly(item, "{" + item + "}");
    assertThat(jobs.arguments("use.b")).containsExactly("b", "{b}");
    assertThat(jobs.run().resolver(task).environment(jobs.run().taskSpec(task), Map.of()))
        .containsEntry(FanOut.VARIABLE, item);
    assertThat(SecretReferences.names(jobs.run().taskSpec(task))).isEmpty();
    assertThat(ItemHash.of(jobs.run(), task)).isNotEqualTo(ItemHash.of(jobs.run(), task + 1));
    assertThat(loop(FeatureLevel.CURRENT, inline, item).arguments("use.1.t")).containsExactly(item);
    assertThat(
            loop(FeatureLevel.CURRENT, "params: {f: '${each}'}, job: other", item)
                .arguments("use.1.t"))
        .containsExactly(item);
    JobDriver sql = loop(FeatureLevel.CURRENT, "sql: 'select ${each}'", item);
    assertThat(sql.run().inputs(task).text("each")).contains(item);
    assertThat(storedItems(item)).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
      each["First Name"]        ; Ann
      each['@iot.id']           ; 1
      each["a:-b"].0["größe"]   ; 2
      each["user.name"]         ; flat
      each.user.name:-none      ; flat
      each.own.key              ; nested
      each["own.key"] | json    ; "dotted"
      each["no such"]:-none     ; none
      each.body                 ; ${vars.A}
      """)
  void anyFieldCanBeRead(String reference, String value) throws ExpressionException {
    String item =
        """
        {"First Name":"Ann","@iot.id":1,"a:-b":[{"größe":2}],"user.name":"flat",\
        "own":{"key":"nested"},"own.key":"dotted","body":"${vars.A}"}""";
    String body = "command: [echo, %s]".formatted(JsonArray.quoted("${" + reference + "}"));

    assertThat(loop(FeatureLevel.CURRENT, body, item).arguments("use.1")).containsExactly(value);
  }

  @ParameterizedTest
  @CsvSource({"each.First Name, each[\"First Name\"]", "each.a.@iot.id, each.a[\"@iot.id\"]"})
  void aFieldThatNeedsQuotesGetsThatAdvice(String written, String advised) {
    String job =
        "{version: 2, tasks: {t: {for-each: [a], command: [x, '${%s}']}}}".formatted(written);

    assertThat(LocalJobs.errors(job)).contains("write ${" + advised + "}");
  }

  @Test
  void aQuotedFieldStaysTextWithoutStrictReferences() throws ExpressionException {
    JobDriver jobs = new JobDriver();
    jobs.submit("{tasks: {t: {for-each: [a], command: [x, '${each[\"k\"]} ${run.id}']}}}");

    assertThat(jobs.arguments("t.a").getFirst()).startsWith("${each[\"k\"]} ");
  }

  @Test
  void levelSixRejectsAllBraces() {
    assertThat(loop(FeatureLevel.L6, ECHO, "${date}").task("use").state())
        .isEqualTo(TaskState.FAILED);
  }
}
