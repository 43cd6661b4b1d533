package dev.signalbox.worker.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.job.Lookups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Checkpoints;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.worker.engine.Ability;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.session.LookupPort.Result;
import dev.signalbox.worker.session.LookupPort.Status;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays the lookups and checkpoints of running attempts to a server, on a loopback port (adr 57).
 * Thread-safe.
 *
 * <p>An attempt's file has the port and two random texts. The token identifies the attempt. The
 * proof identifies the worker, whose port another process could take after a crash.
 */
final class AttemptLookups {
  private static final Logger LOG = LoggerFactory.getLogger(AttemptLookups.class);
  private static final int REQUEST_BYTES_MAX = 256;
  private static final int REQUEST_MS_MAX = 5_000;
  private static final int CONNECTIONS_MAX = 256;
  private static final long RETRY_MS = 1_000;
  private static final Pattern STORE = Pattern.compile("store(-secret)? ([0-9]{1,9})");

  /** Names the task's variables that have a secret, so that steps encrypt results with one. */
  private static final String SECRET_VARIABLES = "SIGNALBOX_SECRET_VARIABLES";

  private record Client(
      AttemptKey key, Engine engine, String token, String proof, AttemptCheckpoints checkpoints) {}

  private final AttemptCheckpoints.Ports ports;
  private final AttemptMasks masks;
  private final AttemptCredentials credentials;
  private final Map<AttemptKey, Client> byAttempt = new ConcurrentHashMap<>();
  private final Map<String, Client> byToken = new ConcurrentHashMap<>();
  private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
  private @Nullable ServerSocket listener;

  AttemptLookups(
      AttemptCheckpoints.Ports ports, AttemptMasks masks, AttemptCredentials credentials) {
    this.ports = ports;
    this.masks = masks;
    this.credentials = credentials;
  }

  /** Accepts the attempt's requests from now on, and tells its process where to send them. */
  AttemptOrder addTo(
      AttemptOrder order, WorkerPort.Held attempt, TaskSecrets secrets, Engine engine)
      throws IOException {
    TaskSpec task = attempt.run().taskSpec(attempt.task());
    AttemptOrder told = order;
    if (secrets.looksUp(task)) {
      told = told.withSecretFiles(Map.of(Lookups.VARIABLE, register(attempt, engine)));
    }
    // A variable, because a secret file would move the assets of every Python task into memory.
    if (hasCheckpoints(attempt, engine)) {
      told =
          told.withVariable(SECRET_VARIABLES, secretVariables(order, attempt.key()))
              .withVariable(Checkpoints.VARIABLE, register(attempt, engine).strip());
    }
    return task.get(TaskOption.CHECKPOINTS)
        ? told.withVariable("SIGNALBOX_CLI", System.getProperty("signalbox.launcher", "signalbox"))
        : told;
  }

  private String secretVariables(AttemptOrder order, AttemptKey key) {
    List<String> masked = masks.of(key);
    return order.task().env().entrySet().stream()
        .filter(each -> masked.stream().anyMatch(each.getValue()::contains))
        .map(Map.Entry::getKey)
        .collect(Collectors.joining(" "));
  }

  private static boolean hasCheckpoints(WorkerPort.Held attempt, Engine engine) {
    return Checkpoints.areServed(attempt.run().taskSpec(attempt.task()))
        && Ability.find(engine, Ability.ReachesWorker.class).isPresent();
  }

  /** Returns the port, the token and the proof as one line. */
  private String register(WorkerPort.Held attempt, Engine engine) throws IOException {
    Client client =
        byAttempt.computeIfAbsent(
            attempt.key(),
            key ->
                new Client(
                    key,
                    engine,
                    UUID.randomUUID().toString(),
                    UUID.randomUUID().toString(),
                    new AttemptCheckpoints(attempt, ports)));
    byToken.put(client.token(), client);
    // The supervisor can extend a mask only if the attempt starts with one.
    masks.add(engine, attempt.key(), List.of(client.token()));
    return port() + " " + client.token() + " " + client.proof() + "\n";
  }

  /** Gives the new port to an attempt from before a restart, if it uses one. */
  void recover(WorkerPort.Held attempt, Engine engine) {
    if (hasCheckpoints(attempt, engine)) {
      ports.reports().watchChildren(attempt);
    } else if (!looksUp(attempt)) {
      return;
    }
    Thread.ofVirtual()
        .name("lookups-" + attempt.key())
        .start(
            () -> {
              try {
                while (masks.has(attempt.key()) && !isRecovered(attempt, engine)) {
                  Thread.sleep(RETRY_MS);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private static boolean looksUp(WorkerPort.Held attempt) {
    return attempt.secrets().looksUp(attempt.run().taskSpec(attempt.task()));
  }

  private boolean isRecovered(WorkerPort.Held attempt, Engine engine) {
    AttemptKey key = attempt.key();
    try {
      byte[] file = register(attempt, engine).getBytes(UTF_8);
      if (looksUp(attempt)) {
        Ability.ReplacesSecrets.of(engine).replaceSecretFile(key, Lookups.VARIABLE, file);
      }
      if (hasCheckpoints(attempt, engine)) {
        Ability.find(engine, Ability.ReachesWorker.class)
            .orElseThrow()
            .writeWorkerAddress(key, file);
      }
      return true;
    } catch (IOException e) {
      LOG.debug("event=lookups-not-recovered attempt={} reason=\"{}\"", key, e.toString());
      return false;
    }
  }

  void remove(AttemptKey key) {
    Client client = byAttempt.remove(key);
    if (client != null) {
      byToken.remove(client.token());
    }
  }

  private List<String> with(AttemptKey key, List<String> more) {
    return Stream.concat(masks.of(key).stream(), more.stream()).distinct().toList();
  }

  private synchronized int port() throws IOException {
    if (listener == null) {
      var opened = new ServerSocket(0, CONNECTIONS_MAX, InetAddress.ofLiteral("127.0.0.1"));
      Thread.ofVirtual().name("lookups").start(() -> accept(opened));
      listener = opened;
    }
    return listener.getLocalPort();
  }

  private void accept(ServerSocket from) {
    while (!from.isClosed()) {
      connections.acquireUninterruptibly();
      try {
        Socket socket = from.accept();
        Thread.ofVirtual().name("lookup").start(() -> serve(socket));
      } catch (IOException e) {
        connections.release();
        LOG.debug("event=lookup-not-accepted reason=\"{}\"", e.toString());
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setSoTimeout(REQUEST_MS_MAX);
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream(), REQUEST_BYTES_MAX);
      String[] request = line(in).split(" ", 2);
      Client client = byToken.get(request[0]);
      if (client != null && request.length == 2) {
        Result result = masked(client, answer(client, request[1], in, socket.getOutputStream()));
        String status = result.status().name().toLowerCase(Locale.ROOT);
        socket
            .getOutputStream()
            .write((client.proof() + " " + status + " " + result.json() + "\n").getBytes(UTF_8));
      }
    } catch (IOException e) {
      LOG.debug("event=lookup-failed reason=\"{}\"", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      connections.release();
    }
  }

  private Result answer(Client client, String request, InputStream in, OutputStream out)
      throws IOException, InterruptedException {
    Matcher store = STORE.matcher(request);
    if (!store.matches()) {
      return request.startsWith(Checkpoints.LOOKUP)
          ? client.checkpoints().read(request)
          : ports.lookups().lookUp(client.key(), request);
    }
    int length = Integer.parseInt(store.group(2));
    if (length > Checkpoints.REQUEST_BYTES_MAX) {
      return AttemptCheckpoints.rejected("a checkpoint has more than 16 MiB; store it in parts");
    }
    // The attempt sends its values only to a process that has shown the proof.
    out.write((client.proof() + " ready null\n").getBytes(UTF_8));
    byte[] json = in.readNBytes(length);
    if (json.length < length) {
      throw new EOFException();
    }
    boolean secret = store.group(1) != null;
    if (secret) {
      List<String> texts =
          JsonArray.fields(new String(json, UTF_8)).orElse(Map.of()).values().stream()
              .flatMap(value -> SecretOutput.masksOf(value).stream())
              .toList();
      Result hidden = masked(client, new Result(Status.FOUND, "null", texts));
      if (hidden.status() != Status.FOUND) {
        return hidden;
      }
    }
    return client.checkpoints().store(json, secret);
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int next = in.read(); next > '\n' && text.length() < REQUEST_BYTES_MAX; next = in.read()) {
      text.append((char) next);
    }
    return text.toString();
  }

  /** The attempt gets a secret only when its log masks it. */
  private Result masked(Client client, Result result) throws InterruptedException {
    if (result.secrets().isEmpty()) {
      return result;
    }
    synchronized (client) {
      List<String> all = with(client.key(), result.secrets());
      try {
        credentials.saveMasks(client.key(), all);
        Ability.MasksRunning running =
            Ability.find(client.engine(), Ability.MasksRunning.class)
                .orElseThrow(() -> new IOException("this kind of task cannot look up secrets"));
        Ability.tell(client.engine(), Ability.Masks.class, own -> own.hide(client.key(), all));
        running.hideNow(client.key(), all);
        masks.update(client.key(), all);
        return result;
      } catch (IOException e) {
        return Result.of(Status.UNAVAILABLE, "it cannot be masked: " + e.getMessage());
      }
    }
  }

  synchronized void close() {
    try {
      if (listener != null) {
        listener.close();
      }
    } catch (IOException e) {
      LOG.debug("event=lookups-not-closed reason=\"{}\"", e.toString());
    }
  }
}
