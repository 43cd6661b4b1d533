package dev.signalbox.cli.session;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.connect.RemoteEndpoint;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The saved logins of a user, in {@code ~/.config/signalbox/contexts.json}.
 *
 * @param current the name of the default context; empty for the local server
 */
public record Contexts(String current, SortedMap<String, Context> all) {
  /** The name that stands for the local server. */
  public static final String LOCAL = "local";

  /**
   * A cluster and the credentials for it.
   *
   * @param token empty after a logout
   * @param cluster see {@link Credential#cluster}; lets a login after a logout verify the servers
   */
  public record Context(String server, String token, String caCertificates, String cluster) {
    public Context {
      cluster = Credential.parse(token).map(Credential::cluster).orElse(cluster);
    }

    public Context(String server, String token, String caCertificates) {
      this(server, token, caCertificates, "");
    }

    public Context withoutToken() {
      return new Context(server, "", caCertificates, cluster);
    }

    public RemoteEndpoint endpoint() {
      return RemoteEndpoint.parse(server).with(new Credentials(token, caCertificates, false));
    }

    /** Omits the token, which is secret. */
    @Override
    public String toString() {
      return server;
    }
  }

  public Contexts {
    all = Collections.unmodifiableSortedMap(new TreeMap<>(all));
  }

  public Context named(String name) {
    Context found = all.get(name);
    if (found == null) {
      throw CliException.usage(
          ErrorCode.CONTEXT_NOT_FOUND,
          "context %s does not exist.%s See: signalbox context list"
              .formatted(Quoting.quote(name), Nearest.hint(name, all.keySet())));
    }
    return found;
  }

  /** The name of a context that has these servers. The current one is preferred. */
  public Optional<String> nameFor(RemoteEndpoint servers) {
    return Stream.concat(Stream.of(current), all.keySet().stream())
        .filter(name -> all.containsKey(name) && named(name).endpoint().includes(servers))
        .findFirst();
  }

  public Contexts with(String name, Context context) {
    SortedMap<String, Context> next = new TreeMap<>(all);
    next.put(name, context);
    return new Contexts(current, next);
  }

  public Contexts without(String name) {
    SortedMap<String, Context> rest = new TreeMap<>(all);
    rest.remove(name);
    return new Contexts(current.equals(name) ? "" : current, rest);
  }

  public Contexts using(String name) {
    return new Contexts(name.equals(LOCAL) ? "" : name, all);
  }

  private static Path file(ProcessContext process) {
    String home = process.variable("HOME", System.getProperty("user.home", "."));
    return process
        .directory()
        .resolve(process.variable("XDG_CONFIG_HOME", home + "/.config"))
        .resolve("signalbox/contexts.json");
  }

  /** Uses the streaming parser: an ObjectMapper would add 20% to each command's startup time. */
  public static Contexts read(ProcessContext process) {
    Path file = file(process);
    String current = "";
    SortedMap<String, Context> all = new TreeMap<>();
    if (!Files.exists(file)) {
      return new Contexts(current, all);
    }
    try (JsonParser json = new JsonFactory().createParser(file.toFile())) {
      expectObject(json);
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        if (json.currentName().equals("contexts")) {
          expectObject(json);
          while (json.nextToken() == JsonToken.FIELD_NAME) {
            all.put(json.currentName(), readContext(json));
          }
        } else if (json.currentName().equals("current")) {
          current = text(json);
        } else {
          throw new IOException("it has the unknown key " + Quoting.quote(json.currentName()));
        }
      }
      return new Contexts(current, all);
    } catch (IOException e) {
      // Omit the JSON parser's message, because it may quote a secret API token from the file.
      String why = e instanceof JsonProcessingException ? "it is not valid JSON" : e.getMessage();
      throw CliException.usage(
          ErrorCode.CONTEXT_FILE_INVALID,
          "cannot read " + file + ": " + why + "; correct it, or delete it and log in again");
    }
  }

  private static Context readContext(JsonParser json) throws IOException {
    Map<String, String> fields = new TreeMap<>();
    expectObject(json);
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      fields.put(json.currentName(), text(json));
    }
    String token = fields.getOrDefault("token", "");
    if (!token.isEmpty() && Credential.parse(token).isEmpty()) {
      throw new IOException("a token is incomplete");
    }
    return new Context(
        fields.getOrDefault("server", ""),
        token,
        fields.getOrDefault("caCertificates", ""),
        fields.getOrDefault("cluster", ""));
  }

  private static void expectObject(JsonParser json) throws IOException {
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw new IOException("an object is missing in line " + json.currentLocation().getLineNr());
    }
  }

  private static String text(JsonParser json) throws IOException {
    if (json.nextToken() != JsonToken.VALUE_STRING) {
      throw new IOException("a string is missing in line " + json.currentLocation().getLineNr());
    }
    return json.getText();
  }

  /** Changes the file atomically. Only its owner can read it. */
  public static void change(ProcessContext process, UnaryOperator<Contexts> change) {
    Path file = file(process);
    Path directory = Objects.requireNonNull(file.getParent());
    try {
      Files.createDirectories(directory);
      try (FileChannel lock =
              FileChannel.open(
                  directory.resolve("contexts.lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          FileLock _ = lock.lock()) {
        Contexts next = change.apply(read(process));
        Path fresh = Files.createTempFile(directory, "contexts", ".new");
        try (OutputStream out =
            Files.newOutputStream(fresh, StandardOpenOption.WRITE, StandardOpenOption.SYNC)) {
          next.write(out);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw CliException.usage(
          ErrorCode.CONTEXT_FILE_INVALID,
          "cannot write %s: %s; set XDG_CONFIG_HOME, or use SIGNALBOX_TOKEN instead of a login"
              .formatted(file, e));
    }
  }

  private void write(OutputStream out) throws IOException {
    try (JsonGenerator json = new JsonFactory().createGenerator(out).useDefaultPrettyPrinter()) {
      json.writeStartObject();
      json.writeStringField("current", current);
      json.writeObjectFieldStart("contexts");
      for (var each : all.entrySet()) {
        json.writeObjectFieldStart(each.getKey());
        json.writeStringField("server", each.getValue().server());
        json.writeStringField("token", each.getValue().token());
        json.writeStringField("caCertificates", each.getValue().caCertificates());
        json.writeStringField("cluster", each.getValue().cluster());
        json.writeEndObject();
      }
      json.writeEndObject();
      json.writeEndObject();
    }
  }
}
