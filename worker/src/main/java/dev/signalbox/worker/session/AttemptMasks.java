package dev.signalbox.worker.session;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.output.Mask;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Masks secrets in attempts' messages, which may quote names that a task chose. Thread-safe. */
final class AttemptMasks {
  private final Map<AttemptKey, List<String>> secrets = new ConcurrentHashMap<>();

  /** Registers secrets to mask in the attempt's messages and, through the engine, in its output. */
  void add(Engine engine, AttemptKey key, List<String> values) {
    secrets.put(key, values);
    engine.hide(key, values);
  }

  String apply(AttemptKey key, String message) {
    return Mask.hideInMessage(message, secrets.getOrDefault(key, List.of()));
  }

  void remove(AttemptKey key) {
    secrets.remove(key);
  }
}
