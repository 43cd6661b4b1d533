package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.EnumSet;
import java.util.Set;

/**
 * Hashes of a task's inputs, with which a retry detects that a result is outdated.
 *
 * @param question for an approval, the hash of its rendered question and the upstream results
 */
public record Basis(long definition, long params, long variables, long assets, long question) {
  /** What can differ between two runs of a task. Ordinals are part of the disk format. */
  public enum Aspect {
    DEFINITION("its definition"),
    PARAMS("a parameter"),
    VARIABLES("a variable"),
    ASSETS("an asset"),
    QUESTION("the question"),
    UPSTREAM("an upstream task");

    private final String words;

    Aspect(String words) {
      this.words = words;
    }

    /** Used in messages of the replicated state, so rewording needs a new feature level. */
    public String words() {
      return words;
    }
  }

  public Set<Aspect> differences(Basis other) {
    Set<Aspect> found = EnumSet.noneOf(Aspect.class);
    long[] own = hashes();
    long[] others = other.hashes();
    for (int i = 0; i < own.length; i++) {
      if (own[i] != others[i]) {
        found.add(Aspect.values()[i]);
      }
    }
    return found;
  }

  public Basis withParams(long hash) {
    return new Basis(definition, hash, variables, assets, question);
  }

  private long[] hashes() {
    return new long[] {definition, params, variables, assets, question};
  }

  /** Writes varints, because most tasks have 0 for variables, assets and question. */
  void write(ByteWriter out) {
    for (long hash : hashes()) {
      out.zigzag(hash);
    }
  }

  static Basis read(ByteReader in) {
    return new Basis(in.zigzag(), in.zigzag(), in.zigzag(), in.zigzag(), in.zigzag());
  }
}
