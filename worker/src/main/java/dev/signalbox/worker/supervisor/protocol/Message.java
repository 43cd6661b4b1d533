package dev.signalbox.worker.supervisor.protocol;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Usage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a client and the supervisor say to each other. On the socket each is its length (4 bytes,
 * most significant first), its kind (1 byte) and its fields. Every message may be repeated: each
 * says how things are or shall be, not what to do next.
 *
 * <p>Server and supervisor may be of different versions, for a supervisor outlives upgrades. So
 * what stands here stays as it is: a message gets more by {@link TaggedFields} at its end, and a
 * kind that one end does not know is {@link Newer} to it, and ignored.
 */
public sealed interface Message {
  /**
   * Raised with the first change of what is said or journalled since a release; each version has
   * its golden file. A supervisor outlives restarts of its server, so a change in how it runs
   * attempts raises it too: a server replaces one of an earlier version as soon as that is idle.
   */
  int VERSION = 6;

  /**
   * The version that had no {@link TaggedFields}; it wants to hear its own number from everybody.
   */
  int VERSION_FIRST = 2;

  /** Of {@link Start}: the order's {@link Order#open}. */
  int OPEN_TAG = 1;

  /** Of {@link Start}: the order's {@link Order#secrets}. */
  int SECRETS_TAG = 2;

  /** Of {@link Start}: the order's {@link Order#logTimes}. */
  int LOG_TIMES_TAG = 3;

  /** Of {@link Start}: the order's {@link Order#resources}. */
  int RESOURCES_TAG = 4;

  /** The first version that enforces them. */
  int VERSION_WITH_RESOURCES = 6;

  /** Of an {@link Ended}: its outcome's usage. */
  int USAGE_TAG = 1;

  /** Of {@link Hello} and {@link Welcome}. */
  int VERSION_TAG = 1;

  /** Of {@link Renew}. */
  int DEADLINE_TAG = 1;

  /** Why an attempt is lost whose order came too late. */
  String LEASE_EXPIRED = "the worker's lease expired before the attempt started";

  /** No message is longer; a start with all its arguments and variables fits. */
  int BYTES_MAX = 8 * 1024 * 1024;

  /**
   * The client's first word.
   *
   * @param version the client's
   */
  record Hello(int version) implements Message {}

  /**
   * The supervisor's answer to it.
   *
   * @param version the supervisor's
   * @param pid its process id
   */
  record Welcome(int version, int pid) implements Message {}

  /** Asks to start an attempt, once for each key. */
  record Start(AttemptKey key, Order order) implements Message {}

  /** Asks to end an attempt. */
  record Stop(AttemptKey key, AttemptState outcome, long graceMs) implements Message {}

  /** Gives an attempt's process a part of its input. */
  record Input(AttemptKey key, InputPart part) implements Message {}

  /** The answer to it, when there is room for another part or there never will be. */
  record Taken(AttemptKey key, InputTaken taken) implements Message {}

  /**
   * Sets the end of the lease.
   *
   * @param ms what was left of it when this was sent, for versions before 5; 0 for no end
   * @param endNs a time of {@code BootClock}; 0 for no end, and from versions before 5
   */
  record Renew(long ms, long endNs) implements Message {}

  /**
   * Asks to say something to somebody else when the lease is over, unless the attempt is forgotten
   * before: it runs there, and must end.
   *
   * @param address a socket's path, or HOST:PORT
   * @param request is answered there
   */
  record AtLeaseEnd(AttemptKey key, String address, byte[] request) implements Message {}

  /** The supervisor need not remember the attempt. */
  record Forget(AttemptKey key) implements Message {}

  /** Asks for the status of every attempt, then {@link Listed}. */
  record ListAll() implements Message {}

  /** Every attempt has been told. */
  record Listed() implements Message {}

  /** The supervisor knows nothing of this attempt. */
  record Unknown(AttemptKey key) implements Message {}

  /**
   * How an attempt stands.
   *
   * @param startedMs wall time; 0 if it did not start yet
   * @param outputBytes whole frames in its file
   * @param ended how and when, or null while it lives
   */
  record Status(AttemptKey key, long startedMs, long outputBytes, @Nullable Ended ended)
      implements Message {}

  /** A message of a kind that only versions after this one know. */
  record Newer(int kind) implements Message {}

  /** An attempt's end. */
  record Ended(Outcome outcome, long endedMs) {
    /** Nothing but other tagged fields may follow. */
    public void writeUsage(ByteWriter out) {
      if (!outcome.usage().equals(Usage.NONE)) {
        ByteWriter value = new ByteWriter(16);
        outcome.usage().write(value);
        TaggedFields.write(USAGE_TAG, value, out);
      }
    }

    /** Reads the rest of the message. */
    public Ended withUsage(ByteReader in) {
      Usage usage = new TaggedFields(in).get(USAGE_TAG).map(Usage::read).orElse(Usage.NONE);
      return new Ended(outcome.withUsage(usage), endedMs);
    }
  }

  /** What stdout carries. */
  enum Mode {
    /** Bytes: log lines. */
    BYTES,
    /** Frames, as an output file has them. */
    FRAMES
  }

  /**
   * What to run and how.
   *
   * @param argv the program first, looked up in the PATH of {@code env}
   * @param env the whole environment
   * @param workdir an absolute path
   * @param output the file for its frames
   * @param outputBytesMax what is written to it at most
   * @param input what the process reads first; empty for a process that has nothing to read
   * @param serial the process may serve further orders of the same {@code argv} and {@code env}: it
   *     answers each input with its exit code, as one byte to where it reads from, and reads on
   * @param open more follows the input by {@link Input}, until its end is said
   * @param secrets what its log must not show
   * @param logTimes whether its log frames get times
   * @param resources the limits of all its processes together; empty for none
   */
  record Order(
      Mode mode,
      List<String> argv,
      Map<String, String> env,
      String workdir,
      String output,
      long outputBytesMax,
      ResourceLimits limits,
      byte[] input,
      boolean serial,
      boolean open,
      List<String> secrets,
      boolean logTimes,
      Resources resources) {
    /** So much is taken at once by a socket that nobody reads yet. */
    public static final int INPUT_BYTES_MAX = 96 * 1024;

    public Order {
      argv = List.copyOf(argv);
      secrets = List.copyOf(secrets);
      if (input.length > INPUT_BYTES_MAX || (serial && input.length == 0)) {
        throw new MalformedException("an input of " + input.length + " bytes");
      }
      if (argv.isEmpty()) {
        throw new MalformedException("an empty argument vector");
      }
    }
  }

  /** Appends the message with its length. */
  static void write(Message message, ByteWriter out) {
    int start = out.size();
    out.i32(0);
    switch (message) {
      case Hello hello -> {
        out.u8(1).varint(VERSION_FIRST);
        writeVersion(hello.version(), out);
      }
      case Welcome welcome -> {
        // The last said whether the machine had been started anew.
        out.u8(2).varint(VERSION_FIRST).varint(welcome.pid()).bool(false);
        writeVersion(welcome.version(), out);
      }
      case Start begin -> {
        writeKey(begin.key(), out.u8(3));
        writeOrder(begin.order(), out);
        if (begin.order().open()) {
          TaggedFields.write(OPEN_TAG, new ByteWriter(1).bool(true), out);
        }
        List<String> secrets = begin.order().secrets();
        if (!secrets.isEmpty()) {
          ByteWriter value = new ByteWriter(256).strings(secrets, secrets.size());
          TaggedFields.write(SECRETS_TAG, value, out);
        }
      }
      case Stop stop ->
          writeKey(stop.key(), out.u8(4)).u8(stop.outcome().ordinal()).varint(stop.graceMs());
      case Forget forget -> writeKey(forget.key(), out.u8(5));
      case ListAll ignored -> out.u8(6);
      case Listed ignored -> out.u8(7);
      case Unknown unknown -> writeKey(unknown.key(), out.u8(8));
      case Status status -> writeStatus(status, out.u8(9));
      case Input input -> {
        InputPart part = input.part();
        writeKey(input.key(), out.u8(10)).varint(part.offset()).bytes(part.data()).bool(part.end());
      }
      case Taken taken ->
          writeKey(taken.key(), out.u8(11))
              .varint(taken.taken().offset())
              .bool(taken.taken().closed());
      case Renew renew -> writeRenew(renew, out.u8(12));
      case AtLeaseEnd word ->
          writeKey(word.key(), out.u8(13)).string(word.address()).bytes(word.request());
      case Newer newer -> out.u8(newer.kind());
    }
    out.putI32(start, out.size() - start - 4);
  }

  /**
   * Reads a message.
   *
   * @param in stands after the length and holds just this message
   * @throws MalformedException if it is none
   */
  static Message read(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> {
        in.varint();
        yield new Hello(readVersion(in));
      }
      case 2 -> {
        in.varint();
        int pid = in.count(Integer.MAX_VALUE);
        in.bool();
        yield new Welcome(readVersion(in), pid);
      }
      case 3 -> new Start(readKey(in), readOrder(in));
      case 4 -> new Stop(readKey(in), readState(in), in.varint());
      case 5 -> new Forget(readKey(in));
      case 6 -> new ListAll();
      case 7 -> new Listed();
      case 8 -> new Unknown(readKey(in));
      case 9 -> readStatus(in);
      case 10 -> new Input(readKey(in), new InputPart(in.varint(), in.bytes(), in.bool()));
      case 11 -> new Taken(readKey(in), new InputTaken(in.varint(), in.bool()));
      case 12 ->
          new Renew(
              in.varint(),
              new TaggedFields(in).get(DEADLINE_TAG).map(ByteReader::varint).orElse(0L));
      case 13 -> new AtLeaseEnd(readKey(in), in.string(), in.bytes());
      default -> new Newer(kind);
    };
  }

  private static void writeRenew(Renew renew, ByteWriter out) {
    out.varint(renew.ms());
    TaggedFields.write(DEADLINE_TAG, new ByteWriter(10).varint(renew.endNs()), out);
  }

  private static void writeVersion(int version, ByteWriter out) {
    TaggedFields.write(VERSION_TAG, new ByteWriter(4).varint(version), out);
  }

  private static int readVersion(ByteReader in) {
    return new TaggedFields(in)
        .get(VERSION_TAG)
        .map(value -> value.count(Integer.MAX_VALUE))
        .orElse(VERSION_FIRST);
  }

  static ByteWriter writeKey(AttemptKey key, ByteWriter out) {
    return out.varint(key.run().value())
        .string(key.task())
        .varint(key.number())
        .varint(key.fence());
  }

  static AttemptKey readKey(ByteReader in) {
    return new AttemptKey(
        new RunId(in.varint()), in.string(), in.count(Integer.MAX_VALUE), in.varint());
  }

  static void writeOutcome(Outcome outcome, ByteWriter out) {
    out.u8(outcome.state().ordinal())
        .zigzag(outcome.exitCode())
        .varint(outcome.signal())
        .string(outcome.message());
  }

  static Outcome readOutcome(ByteReader in) {
    return new Outcome(readState(in), (int) in.zigzag(), in.count(Integer.MAX_VALUE), in.string());
  }

  private static AttemptState readState(ByteReader in) {
    int ordinal = in.u8();
    AttemptState[] states = AttemptState.values();
    if (ordinal >= states.length || !states[ordinal].terminal()) {
      throw new MalformedException("an outcome of " + ordinal);
    }
    return states[ordinal];
  }

  private static void writeStatus(Status status, ByteWriter out) {
    writeKey(status.key(), out).varint(status.startedMs()).varint(status.outputBytes());
    Ended ended = status.ended();
    out.bool(ended != null);
    if (ended != null) {
      writeOutcome(ended.outcome(), out);
      ended.writeUsage(out.varint(ended.endedMs()));
    }
  }

  private static Status readStatus(ByteReader in) {
    AttemptKey key = readKey(in);
    long startedMs = in.varint();
    long outputBytes = in.varint();
    return new Status(
        key,
        startedMs,
        outputBytes,
        in.bool() ? new Ended(readOutcome(in), in.varint()).withUsage(in) : null);
  }

  private static void writeOrder(Order order, ByteWriter out) {
    ResourceLimits limits = order.limits();
    out.u8(order.mode() == Mode.BYTES ? 0 : 1)
        .strings(order.argv(), order.argv().size())
        .map(order.env())
        .string(order.workdir())
        .string(order.output())
        .varint(order.outputBytesMax())
        .varint(limits.memoryBytes())
        .varint(limits.cpuSeconds())
        .varint(limits.openFiles())
        .varint(limits.fileBytes())
        .string(limits.umask())
        .bytes(order.input())
        .bool(order.serial());
    if (order.logTimes()) {
      TaggedFields.write(LOG_TIMES_TAG, new ByteWriter(1).bool(true), out);
    }
    if (!order.resources().isEmpty()) {
      ByteWriter value = new ByteWriter(64);
      order.resources().write(value);
      TaggedFields.write(RESOURCES_TAG, value, out);
    }
  }

  private static Order readOrder(ByteReader in) {
    Mode mode = in.bool() ? Mode.FRAMES : Mode.BYTES;
    List<String> argv = in.strings();
    Map<String, String> env = in.map();
    String workdir = in.string();
    String output = in.string();
    long outputBytesMax = in.varint();
    ResourceLimits limits =
        new ResourceLimits(in.varint(), in.varint(), in.varint(), in.varint(), in.string());
    byte[] input = in.bytes();
    boolean serial = in.bool();
    TaggedFields more = new TaggedFields(in);
    return new Order(
        mode,
        argv,
        env,
        workdir,
        output,
        outputBytesMax,
        limits,
        input,
        serial,
        more.get(OPEN_TAG).isPresent(),
        more.get(SECRETS_TAG).map(ByteReader::strings).orElse(List.of()),
        more.get(LOG_TIMES_TAG).isPresent(),
        more.get(RESOURCES_TAG).map(Resources::read).orElse(Resources.NONE));
  }
}
