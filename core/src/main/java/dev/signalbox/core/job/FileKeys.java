package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keys of {@code load} or {@code into}, stored as text by their names. */
public record FileKeys(Map<String, String> values) {
  public static final FileKeys NONE = new FileKeys(Map.of());

  /** The names are part of the disk format. In lower case, they are the keys of a job file. */
  public enum Name {
    FORMAT,
    HIVE,
    TIME_COLUMN,
    NAME_COLUMN,
    ALLOW_EMPTY,
    DELIMITER,
    DECIMAL,
    ENCODING,
    DECRYPT,
    MEMBER,
    EXPAND_MAX,
    ONCE,
    PARTIAL,
    /** Not a key: {@link FileFormat#withReferences} sets it. */
    REFERENCES,
    ENCRYPT,
    IF_EXISTS,
    OMITTED
  }

  public FileKeys {
    values = Bounds.copy(values);
  }

  /** Empty if the job does not have the key. */
  public String get(Name name) {
    return values.getOrDefault(name.name(), "");
  }

  public boolean has(Name name) {
    return values.containsKey(name.name());
  }

  public boolean isOn(Name name) {
    return get(name).equals("true");
  }

  public FileKeys with(Name name, String value) {
    Map<String, String> changed = new TreeMap<>(values);
    changed.put(name.name(), value);
    return new FileKeys(changed);
  }

  FileKeys without(Name name) {
    Map<String, String> changed = new TreeMap<>(values);
    changed.remove(name.name());
    return new FileKeys(changed);
  }

  /** The format that the key names, else the one that the path names, else CSV if delimited. */
  Optional<FileKind> kindOf(String path, boolean delimited) {
    return FileKind.of(has(Name.FORMAT) ? "file." + get(Name.FORMAT) : unzipped(path))
        .or(() -> Optional.of(FileKind.CSV).filter(_ -> delimited));
  }

  /** The path without the extension of an encrypted file, if a key names a connection for it. */
  public String decrypted(String path) {
    return (has(Name.DECRYPT) || has(Name.ENCRYPT)) ? FileKind.withoutPgp(path) : path;
  }

  /** The same, and without the extension of a zip archive. */
  public String unzipped(String path) {
    return decrypted(path).replaceFirst("(?i)\\.zip\\z", "");
  }

  public boolean isZip(String path) {
    return has(Name.MEMBER) || !unzipped(path).equals(decrypted(path));
  }

  void write(ByteWriter out) {
    out.map(values);
  }

  /** An unknown name is malformed, so that no program ignores a key of a later release. */
  static FileKeys read(ByteReader in) {
    Map<String, String> values = in.map();
    for (String name : values.keySet()) {
      if (Stream.of(Name.values()).noneMatch(known -> known.name().equals(name))) {
        throw new ByteReader.MalformedException("a copy with the unknown key " + name);
      }
    }
    return new FileKeys(values);
  }
}
