package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Assets;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests assets that a job file lists by path or contains inline. */
class AssetReaderTest {
  private final Map<String, byte[]> beside = new TreeMap<>();

  private JobFile.Result parse(String assets) {
    String text = "name: j\nassets: " + assets + "\nscript: 'true'\n";
    var defaults = new JobFile.Defaults("j", "/", AssetSource.of(beside));
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), defaults);
  }

  private Map<String, byte[]> files(String assets) {
    JobFile.Result result = parse(assets);
    assertThat(result).isInstanceOf(Good.class);
    return ((Good) result).spec().assets().files();
  }

  private String problem(String assets) {
    JobFile.Result result = parse(assets);
    assertThat(result).isInstanceOf(Bad.class);
    return ((Bad) result).problems().toString();
  }

  @Test
  void readsListedFilesAndDirectories() {
    beside.put("a.sql", new byte[] {0, -1});
    beside.put("lib/b.py", new byte[] {1});
    beside.put("library", new byte[] {2});
    assertThat(files("[a.sql, lib/]")).containsOnlyKeys("a.sql", "lib/b.py");
    assertThat(files("./a.sql").get("a.sql")).isEqualTo(new byte[] {0, -1});
  }

  @Test
  void readsInlineAssets() {
    assertThat(files("{a.sql: SELECT 1, b: {base64: AP8=}}").get("b"))
        .isEqualTo(new byte[] {0, -1});
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "[gone.sql] # was not sent with the job",
        "[../a] # not a path below",
        "[/etc/passwd] # not a path below",
        "{a//b: x} # not a path below",
        "{a: {base64: '*'}} # a",
        "{a: {}} # has no content",
        "{a: x, a.j2: x} # both a and a.j2 produce a",
        "{a.j2: '{{ 1 + }}'} # SB-TEMPLATE-400",
      })
  void reportsInvalidAssets(String assets, String why) {
    assertThat(problem(assets)).contains(why);
  }

  @Test
  void theBoundsHoldExactly() {
    beside.put("a", new byte[Assets.BYTES_MAX]);
    assertThat(files("a")).hasSize(1);
    beside.put("a/b", new byte[1]);
    assertThat(problem("a")).contains("1048577 bytes", "1048576");
    beside.clear();
    for (int i = 0; i < Assets.COUNT_MAX; i++) {
      beside.put("d/" + i, new byte[0]);
    }
    assertThat(files("d")).hasSize(Assets.COUNT_MAX);
    beside.put("d/more", new byte[0]);
    assertThat(problem("d")).contains("257 files");
  }
}
