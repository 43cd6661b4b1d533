package dev.signalbox.server.transport.http;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.rpc.InboundBytes;
import dev.signalbox.server.rpc.ServiceException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the JSON of requests, strictly and within bounds. */
final class Bodies {
  private static final Pattern UNKNOWN_FIELD =
      Pattern.compile("Cannot find field: (\\S{1,64}) in message signalbox\\.v1\\.(\\w+)");

  /** Limits concurrent parsing of large bodies, which can take 50 times their size in memory. */
  private static final int LARGE_AT_ONCE = 2;

  private static final int LARGE_BYTES = 64 * 1024;

  private final int bytesMax;
  private final InboundBytes inbound;
  private final Semaphore large = new Semaphore(LARGE_AT_ONCE);
  private final StrictJson strict;

  Bodies(Gate gate) {
    this.bytesMax = gate.limits().requestBytesMax();
    this.inbound = gate.inbound();
    this.strict = new StrictJson(bytesMax);
  }

  <B extends Message.Builder> B read(Exchange request, B into) throws IOException {
    String type = request.header("Content-Type").orElse("");
    if (!isJson(type)) {
      throw new ServiceException(
          ErrorCode.HTTP_WRONG_CONTENT_TYPE,
          "send JSON, with the header Content-Type: application/json");
    }
    return body(
        request,
        bytes -> {
          parseWithPermit(bytes, into);
          return into;
        });
  }

  /** Reads the body as the text of a job file. */
  String document(Exchange request) throws IOException {
    String type = request.header("Content-Type").orElse("");
    if (!isJson(type) && !type.toLowerCase(Locale.ROOT).startsWith("application/yaml")) {
      throw new ServiceException(
          ErrorCode.HTTP_WRONG_CONTENT_TYPE,
          "send the job's document, with the header Content-Type: application/yaml, or"
              + " application/json");
    }
    return body(request, Bodies::text);
  }

  /** Reads and parses the body. Its bytes count against the inbound limit until it is parsed. */
  private <T> T body(Exchange request, Function<byte[], T> parseBody) throws IOException {
    if (request.contentLength() > bytesMax) {
      throw tooLarge();
    }
    try (InboundBytes.Request budget = inbound.begin()) {
      byte[] bytes = request.hasBody() ? bytes(request, budget) : new byte[0];
      if (bytes.length > bytesMax) {
        throw tooLarge();
      }
      request.received();
      return parseBody.apply(bytes);
    }
  }

  private void parseWithPermit(byte[] bytes, Message.Builder into) {
    if (bytes.length <= LARGE_BYTES) {
      parse(text(bytes), into);
      return;
    }
    large.acquireUninterruptibly();
    try {
      parse(text(bytes), into);
    } finally {
      large.release();
    }
  }

  /** Leaves the stream open, because closing it would keep reading past malformed data. */
  private byte[] bytes(Exchange request, InboundBytes.Request budget) {
    try {
      return new Counted(request.body(), budget).readNBytes(bytesMax + 1);
    } catch (ServiceException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw request.unreadable(e);
    }
  }

  private static final class Counted extends FilterInputStream {
    private final InboundBytes.Request budget;

    Counted(InputStream body, InboundBytes.Request budget) {
      super(body);
      this.budget = budget;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = super.read(into, offset, length);
      budget.received(Math.max(0, count));
      return count;
    }
  }

  private static boolean isJson(String contentType) {
    String[] parts = contentType.toLowerCase(Locale.ROOT).split(";", 2);
    return parts[0].trim().equals("application/json")
        && (parts.length == 1 || parts[1].trim().replace("\"", "").equals("charset=utf-8"));
  }

  private static String text(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw bad("the body is not UTF-8");
    }
  }

  private void parse(String json, Message.Builder into) {
    Descriptor message = into.getDescriptorForType();
    Optional<String> problem = strict.problem(json, message);
    if (problem.isPresent()) {
      throw bad(
          "the body is not a valid " + message.getName() + ": " + Bounds.cut(problem.get(), 300));
    }
    try {
      JsonFormat.parser().merge(json, into);
    } catch (InvalidProtocolBufferException e) {
      throw bad(explained(message, String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      // The parser leaks some unchecked exceptions, such as for numbers out of range.
      throw bad(explained(message, "a value is not valid"));
    }
  }

  private static String explained(Descriptor message, String problem) {
    Matcher unknown = UNKNOWN_FIELD.matcher(problem);
    String hint = "";
    if (unknown.find()) {
      Descriptor owner = find(message.getFile(), unknown.group(2));
      List<String> names =
          owner == null
              ? List.of()
              : owner.getFields().stream().map(FieldDescriptor::getJsonName).toList();
      hint = "." + Nearest.hint(unknown.group(1), names);
    }
    // Only the first line describes the problem. The others are about the parser.
    String first = problem.lines().findFirst().orElse("").replaceAll("([a-z]+\\.)+\\w+: ", "");
    return "the body is not a valid " + message.getName() + ": " + Bounds.cut(first, 300) + hint;
  }

  private static @Nullable Descriptor find(Descriptors.FileDescriptor file, String message) {
    return Stream.concat(Stream.of(file), file.getDependencies().stream())
        .filter(each -> each.getPackage().equals(file.getPackage()))
        .map(each -> each.findMessageTypeByName(message))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static ServiceException bad(String text) {
    return new ServiceException(ErrorCode.REQUEST_INVALID, text);
  }

  private ServiceException tooLarge() {
    return new ServiceException(
        ErrorCode.HTTP_BODY_TOO_LARGE, "the body is larger than " + bytesMax + " bytes");
  }
}
