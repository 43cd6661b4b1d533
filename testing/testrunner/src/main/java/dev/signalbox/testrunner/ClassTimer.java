package dev.signalbox.testrunner;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Times the classes of one test JVM. Classes that run concurrently share its processes, so each
 * gets an equal part of the CPU time that is used while they overlap.
 */
final class ClassTimer {
  /** The unique ID of a top-level class has two segments: the engine and the class. */
  private static final int CLASS_SEGMENTS = 2;

  private static final class RunningClass {
    final long startNs = System.nanoTime();
    long cpuMs;

    /**
     * The suite to which the class's time is charged. It is taken from the most recently started
     * test, because a method may have a suite tag that its class lacks.
     */
    Suite suite = Suite.DEFAULT;
  }

  private final String module;
  private final Map<UniqueId, RunningClass> running = new HashMap<>();
  private long chargedCpuMs;

  ClassTimer(String module) {
    this.module = module;
  }

  synchronized void started(TestIdentifier test) {
    UniqueId id = test.getUniqueIdObject();
    if (id.getSegments().size() == CLASS_SEGMENTS) {
      chargeRunningClasses();
      running.put(id, new RunningClass());
    }
    // A dynamic test has no tags, so it stays in the suite of its factory.
    if (!id.getLastSegment().getType().startsWith("dynamic-")) {
      running.forEach(
          (classId, time) -> {
            if (id.hasPrefix(classId)) {
              time.suite = TestCase.of(module, test).suite();
            }
          });
    }
  }

  /** Returns the time if {@code test} is a top-level class. */
  synchronized Optional<Result> finished(TestIdentifier test) {
    RunningClass time = running.get(test.getUniqueIdObject());
    if (time == null) {
      return Optional.empty();
    }
    chargeRunningClasses();
    running.remove(test.getUniqueIdObject());
    return Optional.of(
        new Result(
            Result.Kind.CLASS_TIME,
            time.suite,
            TestCase.of(module, test).classLabel(),
            (System.nanoTime() - time.startNs) / 1_000_000,
            time.cpuMs,
            ""));
  }

  private void chargeRunningClasses() {
    long totalMs = ProcessTree.cpuMs();
    for (RunningClass time : running.values()) {
      time.cpuMs += (totalMs - chargedCpuMs) / running.size();
    }
    chargedCpuMs = totalMs;
  }
}
