import dev.signalbox.worker.posix.Cgroups;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs ServiceCgroupTest inside the test VM. A skipped test counts as a failure. */
final class RunTests implements TestExecutionListener {
  public static void main(String[] arguments) {
    String cgroups = Cgroups.find().description();
    var listener = new SummaryGeneratingListener();
    var tests =
        DiscoverySelectors.selectClass("dev.signalbox.worker.engine.process.ServiceCgroupTest");
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(tests).build(),
            listener,
            new RunTests());
    long found = listener.getSummary().getTestsFoundCount();
    long succeeded = listener.getSummary().getTestsSucceededCount();
    boolean passed =
        cgroups.equals("cgroup v2")
            && found > 0
            && succeeded == found
            && listener.getSummary().getContainersAbortedCount() == 0
            && listener.getSummary().getContainersSkippedCount() == 0
            && listener.getSummary().getTotalFailureCount() == 0;
    System.out.printf(
        "%s with %s: %d of %d tests succeeded%n",
        passed ? "PASSED" : "FAILED", cgroups, succeeded, found);
    System.exit(passed ? 0 : 1);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    System.out.println(result.getStatus() + " " + test.getDisplayName());
    result.getThrowable().ifPresent(Throwable::printStackTrace);
  }
}
