package dev.signalbox.fuzz;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The fuzz targets. Each check throws on a bug, but not on properly rejected input. */
enum Target {
  CONDITION(TextChecks::condition, TextSeeds::conditions),
  CRON(TextChecks::cron, TextSeeds::cronRules),
  CRONTAB(TextChecks::crontab, TextSeeds::crontabs),
  SQL(TextChecks::sql, TextSeeds::sqlPrograms),
  EXTENDED_SQL(TextChecks::extendedSql, TextSeeds::extendedStatements),
  TOKEN(CodecChecks::token, CodecSeeds::tokens),
  FRAME(CodecChecks::frame, CodecSeeds::frames),
  ENTRY(CodecChecks::entry, CodecSeeds::entries),
  SNAPSHOT(CodecChecks::snapshot, CodecSeeds::snapshots);

  // The field holds a reference to a static method, so it is immutable despite its type.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Consumer<byte[]> check;

  // The field holds a reference to a static method, so it is immutable despite its type.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Supplier<List<byte[]>> seeds;

  Target(Consumer<byte[]> check, Supplier<List<byte[]>> seeds) {
    this.check = check;
    this.seeds = seeds;
  }

  void check(byte[] input) {
    check.accept(input);
  }

  List<byte[]> seeds() {
    return seeds.get();
  }

  /** One target by its name, or {@code all}. */
  static List<Target> named(String name) {
    return name.equals("all") ? List.of(values()) : List.of(valueOf(name.toUpperCase(Locale.ROOT)));
  }
}
