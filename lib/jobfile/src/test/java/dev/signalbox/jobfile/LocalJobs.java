package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.yaml.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Parses job files as if they were in a directory on the server's machine. */
final class LocalJobs {
  static final String DIRECTORY = "/jobs";

  private LocalJobs() {}

  /** {@code files} alternates between paths and contents. */
  static AssetSource assets(String... files) {
    Map<String, byte[]> all = new TreeMap<>();
    for (int i = 0; i < files.length; i += 2) {
      all.put(files[i], files[i + 1].getBytes(StandardCharsets.UTF_8));
    }
    return AssetSource.of(all);
  }

  static Good valid(String text, String... files) {
    JobFile.Result result = read(text, files);
    assertThat(result).as(text).isInstanceOf(Good.class);
    return (Good) result;
  }

  /** One line for each error. */
  static String errors(String text, String... files) {
    JobFile.Result result = read(text, files);
    assertThat(result).as(text).isInstanceOf(Bad.class);
    return ((Bad) result)
        .problems().stream().map(Problem::message).collect(Collectors.joining("\n"));
  }

  static boolean needsLevel6(JobSpec job) {
    var submit = new RunCommand.SubmitRun(Submission.of(job));
    assertThat(Entry.rejectionAt(FeatureLevel.L6, submit)).isEmpty();
    return Entry.rejectionAt(FeatureLevel.L5, submit).isPresent();
  }

  private static JobFile.Result read(String text, String... files) {
    var defaults = new JobFile.Defaults("job", DIRECTORY, assets(files));
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), defaults);
  }
}
