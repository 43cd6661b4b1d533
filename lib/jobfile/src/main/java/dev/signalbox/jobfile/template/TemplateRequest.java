package dev.signalbox.jobfile.template;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Assets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request to render or check the templates of one job.
 *
 * @param syntaxOnly check the templates instead of rendering them
 * @param files the templates, and the files that they may include, by path
 * @param values what templates can read, by name: {@code tick}, or {@code params.day} for the entry
 *     {@code day} of the map {@code params}
 * @param nowMs the current time as templates see it
 */
public record TemplateRequest(
    boolean syntaxOnly, Map<String, byte[]> files, Map<String, String> values, long nowMs) {
  private static final int VERSION = 1;

  /** The template variables that are always defined as maps, even if empty. */
  private static final List<String> MAPS = List.of("params", "vars", "window", "run");

  public TemplateRequest {
    files = new TreeMap<>(files);
    values = new TreeMap<>(values);
  }

  /** The names of the templates, in the order of their results. */
  List<String> templates() {
    return files.keySet().stream().filter(name -> name.endsWith(Assets.TEMPLATE)).toList();
  }

  /** Builds the template context, nesting names such as {@code params.day} in maps. */
  Map<String, Object> facts() {
    Map<String, Map<String, String>> maps = new TreeMap<>();
    MAPS.forEach(name -> maps.put(name, new TreeMap<>()));
    Map<String, Object> facts = new TreeMap<>(maps);
    values.forEach(
        (name, value) -> {
          int dot = name.indexOf('.');
          Map<String, String> map = dot < 0 ? null : maps.get(name.substring(0, dot));
          if (map == null) {
            facts.put(name, value);
          } else {
            map.put(name.substring(dot + 1), value);
          }
        });
    return facts;
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(1024).u8(VERSION).bool(syntaxOnly).varint(files.size());
    files.forEach((name, content) -> out.string(name).bytes(content));
    return out.map(values).i64(nowMs).toByteArray();
  }

  static TemplateRequest decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != VERSION) {
      throw new IllegalStateException("Signalbox was replaced by another version; restart it");
    }
    boolean syntaxOnly = in.bool();
    Map<String, byte[]> files = new TreeMap<>();
    for (int count = in.count(Assets.COUNT_MAX); count > 0; count--) {
      files.put(in.string(), in.bytes());
    }
    return new TemplateRequest(syntaxOnly, files, in.map(), in.i64());
  }
}
