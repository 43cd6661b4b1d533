package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.core.text.Quoting;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Amounts of named resources: a task's request, a worker's capacity, a quota, or their usage.
 *
 * @param amounts {@link #CPUS} in thousandths, {@link #MEMORY} in bytes, and all others as counts.
 *     An amount of 0 is left out
 */
public record Resources(SortedMap<String, Long> amounts) implements Comparable<Resources> {
  public static final String CPUS = "cpus";
  public static final String MEMORY = "memory";
  public static final String GPU = "gpu";

  /** Kubernetes' name for a pod's local disk space, in bytes. */
  public static final String STORAGE = "ephemeral-storage";

  /** Limits an attempt's processes and threads. It is not taken from a worker's capacity. */
  public static final String PROCESSES = "processes";

  public static final Resources NONE = of(Map.of());
  public static final int NAMES_MAX = 16;
  public static final String NAME_PATTERN = "^[a-z][a-z0-9./_-]{0,127}$";

  /** The maximum number of GPUs, because an attempt's GPUs are stored as a bit mask in a long. */
  public static final int GPUS_MAX = Long.SIZE;

  /** Docker's minimum. A smaller number is most likely a size whose unit was forgotten. */
  private static final long MEMORY_BYTES_MIN = 6L << 20;

  /** With these maximums, the sum over all live attempts fits a long. */
  private static final long MEMORY_BYTES_MAX = 1L << 46;

  private static final long COUNT_MAX = 1_000_000;
  private static final long CPU_MILLIS_MIN = 10;

  public Resources {
    var copy = new TreeMap<>(amounts);
    copy.values().removeIf(amount -> amount == 0);
    amounts = Collections.unmodifiableSortedMap(copy);
  }

  public static Resources of(Map<String, Long> amounts) {
    return new Resources(new TreeMap<>(amounts));
  }

  /**
   * Reads amounts as users write them, such as {@code 0.5} and {@code 4GiB}.
   *
   * @throws IllegalArgumentException with a message for users
   */
  public static Resources parse(Map<String, String> texts) {
    SortedMap<String, Long> amounts = new TreeMap<>();
    texts.forEach((name, text) -> amounts.put(name, parse(name, text)));
    var parsed = new Resources(amounts);
    Optional<String> problem = parsed.problem();
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get());
    }
    return parsed;
  }

  private static long parse(String name, String text) {
    long amount =
        switch (name) {
          case MEMORY -> ByteSizes.parse(text).orElse(-1);
          case STORAGE ->
              text.matches("[0-9]{1,14}") ? Long.parseLong(text) : ByteSizes.parse(text).orElse(-1);
          case CPUS ->
              text.matches("[0-9]{1,12}m")
                  ? Long.parseLong(text.replace("m", ""))
                  : text.matches("[0-9]{1,9}(\\.[0-9]{1,20})?|\\.[0-9]{1,20}")
                      ? new BigDecimal(text)
                          .movePointRight(3)
                          .setScale(0, RoundingMode.UP)
                          .longValue()
                      : -1;
          default -> text.matches("[0-9]{1,9}") ? Long.parseLong(text) : -1;
        };
    if (amount < 0) {
      throw new IllegalArgumentException(
          nameProblem(name).orElse(name + " is " + Quoting.quote(text) + form(name)));
    }
    return amount;
  }

  public Optional<String> problem() {
    if (amounts.size() > NAMES_MAX) {
      return Optional.of("there are more than " + NAMES_MAX + " kinds of resources");
    }
    return amounts.keySet().stream()
        .flatMap(name -> nameProblem(name).or(() -> amountProblem(name)).stream())
        .findFirst();
  }

  private static Optional<String> nameProblem(String name) {
    String meant =
        switch (name) {
          case "cpu", "cores" -> CPUS;
          case "mem", "ram" -> MEMORY;
          case "gpus" -> GPU;
          case "pids" -> PROCESSES;
          case "memory_max" -> "memory-max";
          default -> "";
        };
    if (!meant.isEmpty()) {
      return Optional.of("there is no resource " + name + "; write " + meant);
    }
    return name.matches(NAME_PATTERN)
        ? Optional.empty()
        : Optional.of(
            Quoting.quote(name) + " is not a resource's name; use lowercase letters and digits");
  }

  private Optional<String> amountProblem(String name) {
    long amount = get(name);
    boolean valid =
        switch (name) {
          case MEMORY -> amount >= MEMORY_BYTES_MIN && amount <= MEMORY_BYTES_MAX;
          case STORAGE -> amount > 0 && amount <= MEMORY_BYTES_MAX;
          case CPUS -> amount >= CPU_MILLIS_MIN && amount <= COUNT_MAX * 1_000;
          default -> amount > 0 && amount <= COUNT_MAX;
        };
    return valid ? Optional.empty() : Optional.of(name + " is " + exact(name) + form(name));
  }

  private static String form(String name) {
    return "; it must be "
        + switch (name) {
          case MEMORY -> "a size from 6MiB to 64TiB, such as 512MiB or 4GiB";
          case STORAGE -> "a size of up to 64TiB, such as 10GiB";
          case CPUS -> "a number from 0.01 to " + COUNT_MAX + ", such as 0.5 or 2";
          default -> "a whole number up to " + COUNT_MAX;
        };
  }

  public long get(String name) {
    return amounts.getOrDefault(name, 0L);
  }

  public boolean isEmpty() {
    return amounts.isEmpty();
  }

  public Resources with(String name, long amount) {
    if (get(name) == amount) {
      return this;
    }
    var changed = new TreeMap<>(amounts);
    changed.put(name, amount);
    return new Resources(changed);
  }

  /** The sign is 1 to add the others, and -1 to subtract them. */
  public Resources plus(Resources others, int sign) {
    if (others.isEmpty()) {
      return this;
    }
    var sum = new TreeMap<>(amounts);
    others.amounts.forEach((name, amount) -> sum.merge(name, sign * amount, Long::sum));
    return new Resources(sum);
  }

  /** Returns a copy with missing resources taken from the defaults. */
  public Resources or(Resources defaults) {
    var all = new TreeMap<>(defaults.amounts);
    all.putAll(amounts);
    return new Resources(all);
  }

  /** One amount in the form that {@link #parse} reads. */
  public String exact(String name) {
    return switch (name) {
      case MEMORY -> ByteSizes.exact(get(name));
      case STORAGE -> isStorageSize() ? ByteSizes.exact(get(name)) : Long.toString(get(name));
      case CPUS -> BigDecimal.valueOf(get(name), 3).stripTrailingZeros().toPlainString();
      default -> Long.toString(get(name));
    };
  }

  /** One amount in human-readable form, without the resource's name. */
  public String text(String name) {
    return name.equals(MEMORY) ? ByteSizes.text(get(name)) : exact(name);
  }

  /** For example {@code cpus=2,memory=4GiB}. */
  @Override
  public String toString() {
    return amounts.keySet().stream()
        .map(name -> name + "=" + exact(name))
        .collect(Collectors.joining(","));
  }

  @Override
  public int compareTo(Resources other) {
    var others = other.amounts.entrySet().iterator();
    int order = Integer.compare(amounts.size(), other.amounts.size());
    for (var own = amounts.entrySet().iterator(); order == 0 && own.hasNext(); ) {
      var mine = own.next();
      var theirs = others.next();
      order = mine.getKey().compareTo(theirs.getKey());
      order = order != 0 ? order : mine.getValue().compareTo(theirs.getValue());
    }
    return order;
  }

  /** Below feature level 6, the amount of storage was a count like any other. */
  private boolean isStorageSize() {
    return get(STORAGE) > COUNT_MAX;
  }

  public void write(ByteWriter out) {
    if (isStorageSize()) {
      out.uses(Feature.STORAGE_REQUESTS);
    }
    out.uses(Feature.RESOURCES).varint(amounts.size());
    amounts.forEach((name, amount) -> out.string(name).zigzag(amount));
  }

  public static Resources read(ByteReader in) {
    SortedMap<String, Long> amounts = new TreeMap<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      amounts.put(in.word(), in.zigzag());
    }
    return new Resources(amounts);
  }
}
