package dev.signalbox.importers;

import dev.signalbox.cli.source.ExtendedProblems;
import dev.signalbox.cli.source.InputFile;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.StoredTexts;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the job files that would make {@code job apply} fail for their whole directory. */
final class JobSetCheck {
  private final Map<String, String> fileOfJob = new TreeMap<>();
  private final List<RegisteredJob> jobs = new ArrayList<>();
  private final Map<String, List<String>> problems = new TreeMap<>();

  /** Checks a file. If two files define the same job, the problem is reported for the later one. */
  void add(String file, InputFile input) {
    switch (ExtendedProblems.check(input.parse())) {
      case Bad bad ->
          problems.put(
              file,
              bad.problems().stream()
                  .map(
                      each ->
                          "line "
                              + each.place().line()
                              + ": "
                              + each.code().message(each.message()))
                  .toList());
      case Good good -> {
        String other = fileOfJob.putIfAbsent(good.spec().name(), file);
        if (other == null) {
          var job =
              new JobDefinition(good.spec().withAssets(Assets.NONE), 0, good.schedule(), "", "");
          jobs.add(JobRegistry.NONE.changed(job, "", 0));
        } else {
          problems.put(file, List.of(other + " already defines the job " + good.spec().name()));
        }
      }
    }
  }

  /** The problems by file. Without these files, there is no missing dependency or cycle. */
  Map<String, List<String>> problems() {
    JobRegistry rest = JobRegistry.NONE.with(jobs, List.of());
    while (true) {
      List<String> named = new ArrayList<>();
      Optional<String> problem =
          rest.problem(
              new StoredTexts(),
              name -> {
                named.add(name);
                return name;
              });
      // Blame the first job that the message names. That of a cycle also names datasets.
      Optional<RegisteredJob> first =
          named.stream().map(rest::get).flatMap(Optional::stream).findFirst();
      if (problem.isEmpty() || first.isEmpty()) {
        return problems;
      }
      String job = first.get().name();
      problems.put(Objects.requireNonNull(fileOfJob.get(job)), List.of(problem.get()));
      rest = rest.with(List.of(), List.of(job));
    }
  }
}
