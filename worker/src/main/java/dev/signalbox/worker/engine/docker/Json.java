package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.databind.ObjectMapper;

/** Holds the JSON mapper in its own class, so that the slow initialization is lazy. */
final class Json {
  static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}
}
