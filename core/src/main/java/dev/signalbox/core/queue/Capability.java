package dev.signalbox.core.queue;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.validation.Engines;
import java.util.ArrayList;
import java.util.List;

/** A machine feature that a namespace policy requires. Workers check it and report the result. */
public record Capability(Kind kind, String name) implements Comparable<Capability> {
  /** Ordinals are stored, and names are sent to workers. */
  public enum Kind {
    /** The worker can start processes as this OS user. */
    USER,
    /** This OS user can start the SQL program. */
    SQL_USER,
    /** The worker knows the ids of this OS user, which is all that a container needs. */
    ACCOUNT,
    /** This container engine responds. */
    ENGINE
  }

  /** The required capabilities. None for a forbidden engine: any worker can fail such a task. */
  public static List<Capability> needed(NamespacePolicy policy, String engine) {
    if (engine.isEmpty() || !PolicyCheck.allows(policy.engines(), engine)) {
      return List.of();
    }
    List<Capability> needed = new ArrayList<>(2);
    boolean container = Engines.ALL.contains(engine);
    if (!policy.runsAsServer()) {
      Kind onHost = engine.equals("sql") ? Kind.SQL_USER : Kind.USER;
      needed.add(new Capability(container ? Kind.ACCOUNT : onHost, policy.user()));
    }
    if (container) {
      needed.add(new Capability(Kind.ENGINE, engine));
    }
    return needed;
  }

  public String text() {
    return kind + " " + name;
  }

  public static Capability parse(String text) {
    String[] words = text.split(" ", 2);
    return new Capability(Kind.valueOf(words[0]), words[1]);
  }

  @Override
  public int compareTo(Capability other) {
    return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
  }
}
