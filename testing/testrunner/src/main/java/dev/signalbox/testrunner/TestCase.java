package dev.signalbox.testrunner;

import java.util.List;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;

/** A test method. {@code className} is its top-level class, and {@code id} JUnit's unique id. */
record TestCase(String module, String className, String method, List<String> tags, String id) {
  static TestCase of(String module, TestIdentifier test) {
    var segments = test.getUniqueIdObject().getSegments();
    // The first segment is the engine.
    String className = segments.get(Math.min(1, segments.size() - 1)).getValue();
    String method =
        test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : "";
    List<String> tags = test.getTags().stream().map(TestTag::getName).toList();
    return new TestCase(module, className, method, tags, test.getUniqueId());
  }

  Suite suite() {
    Suite tagged = Suite.of(tags);
    boolean slow = tags.contains("slow") || TestModule.OUTSIDE_DEFAULT.contains(module);
    return tagged == Suite.DEFAULT && slow ? Suite.INTEGRATION : tagged;
  }

  String simpleName() {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  /** The arguments of {@code ./dev test} that run its class. */
  String classLabel() {
    return module + " " + simpleName();
  }
}
