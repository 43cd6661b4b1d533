package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.e2e.chaos.ChaosClient;
import dev.signalbox.e2e.cluster.LoadBalancerTest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Separate machines on a private network, made of Linux namespaces. The test JVM is the "laptop",
 * which reaches all of them. A machine sees the system directories, the built program, its own disk
 * and the {@link #witness} directory, and nothing else. Tests that use it have the tag "machines".
 */
public final class Machines implements AutoCloseable {
  /**
   * Paths on the test host.
   *
   * @param directory for the logs, the shared directory and mount points
   * @param project the command line's working directory, which no machine sees
   * @param program the directory with the bin/signalbox that the machines run
   */
  public record Layout(Path directory, Path project, Path program) {
    public Path witness() {
      return directory.resolve("witness");
    }

    Path mountPoint() {
      return directory.resolve("machine");
    }

    List<Path> readOnly() {
      Stream<Path> builds =
          Stream.of(Launcher.root(), program)
              .distinct()
              .flatMap(root -> Stream.of("bin", "build", "target/dist").map(root::resolve));
      return Stream.concat(Stream.of(Path.of(System.getProperty("java.home"))), builds).toList();
    }
  }

  private final Layout layout;
  private final Rack rack;
  private final List<String> serverOptions = new ArrayList<>();
  private final List<Machine> all = new ArrayList<>();
  private final List<Machine> servers = new CopyOnWriteArrayList<>();

  private Machines(Layout layout) throws Exception {
    this.layout = layout;
    Files.createDirectories(layout.witness());
    Files.createDirectories(layout.mountPoint());
    Files.createDirectories(layout.project());
    this.rack = new Rack();
  }

  /** Creates the network, without machines. Skips the test if namespaces are not allowed. */
  public static Machines create(Path directory, Path project) throws Exception {
    return create(new Layout(directory, project, Launcher.root()));
  }

  public static Machines create(Layout layout) throws Exception {
    Rack.assumeAllowed();
    return new Machines(layout);
  }

  /** A directory that the test and all machines can write, at the same path. */
  public Path witness() {
    return layout.witness();
  }

  /** Boots a new machine. */
  public Machine add(String name) throws Exception {
    Machine machine = new Machine(rack, layout, name, all.size() + 1);
    all.add(machine);
    return machine;
  }

  /** Boots m1, m2 and m3, and forms a cluster of them. */
  public List<Machine> startCluster(String... options) throws Exception {
    return startCluster(List.of(add("m1"), add("m2"), add("m3")), options);
  }

  /** Starts servers with the same join list. Each has its machine's name as a label. */
  public List<Machine> startCluster(List<Machine> machines, String... options) throws Exception {
    startServers(machines, List.of(options));
    Await.until("the cluster is healthy", this::isHealthy);
    return servers();
  }

  /**
   * Forms a secured cluster from a bootstrap directory. Calls to all machines that exist by now get
   * an admin's token.
   */
  public void startSecuredCluster(List<Machine> machines, List<String> options) throws Exception {
    Machine first = machines.getFirst();
    String launcher = layout.program().resolve("bin/signalbox").toString();
    first.succeeds("\"$0\" auth bootstrap \"$1\"", launcher, bootstrap().toString());
    startServers(machines, options);
    trust(bootstrap().resolve("ca.crt"));
    Await.until("the cluster is healthy", this::isHealthy);
    Policy policy = Policy.newBuilder().setNamespace("*").setUser("server").build();
    new ChaosClient(first)
        .call(api -> PoliciesGrpc.newBlockingStub(api.getChannel()).setPolicy(policy));
  }

  /** Reconnects to all machines with these CAs, and a new admin token. */
  public void trust(Path caFile) throws Exception {
    String token = newAdminToken();
    for (Machine machine : all) {
      machine.useCredentials(caFile, token);
    }
  }

  /** Gives later calls a new admin token, on the same connections. */
  public void replaceToken() throws Exception {
    String token = newAdminToken();
    all.forEach(machine -> machine.useToken(token));
  }

  private String newAdminToken() throws Exception {
    return servers
        .getFirst()
        .succeeds(
            "\"$0\" auth token create --role admin --namespace '*' --data-dir $1 2>/dev/null",
            layout.program().resolve("bin/signalbox").toString(),
            Machine.DATA_DIR)
        .strip();
  }

  /** The address at which the machines reach the test. */
  public String laptopHost() {
    return rack.address(Rack.LAPTOP);
  }

  public Path bootstrap() {
    return witness().resolve("bootstrap");
  }

  /** Adds options for all servers that are added from now on. */
  public void addServerOptions(List<String> options) {
    serverOptions.addAll(options);
  }

  /** Starts the first servers, or more of them, and waits until they are ready. */
  public void startServers(List<Machine> machines, List<String> options) throws Exception {
    List<Machine> known = servers.isEmpty() ? machines : servers();
    String join = known.stream().map(Machine::address).collect(Collectors.joining(","));
    servers.addAll(machines);
    for (Machine machine : machines) {
      List<String> words = new ArrayList<>(List.of("--join", join));
      words.addAll(List.of("--http-hosts", "signalbox", "--worker.labels", machine.toString()));
      if (Files.exists(bootstrap())) {
        words.add("--bootstrap=" + bootstrap());
      }
      words.addAll(serverOptions);
      words.addAll(options);
      machine.startServer(words.toArray(String[]::new));
    }
    for (Machine machine : machines) {
      machine.awaitReady();
    }
  }

  public void forget(Machine server) {
    servers.remove(server);
  }

  /** Boots a machine with a worker of the cluster, which has the machine's name as a label. */
  public Machine addWorker(String name) throws Exception {
    return add(name).startWorker("--join", addresses(), "--labels", name).awaitReady();
  }

  public List<Machine> all() {
    return List.copyOf(all);
  }

  public List<Machine> servers() {
    return List.copyOf(servers);
  }

  /** The servers' addresses, as for {@code --join} and {@code --server}. */
  String addresses() {
    return servers.stream().map(Machine::address).collect(Collectors.joining(","));
  }

  /** Whether all servers agree that each of them votes, runs tasks and has all earlier runs. */
  public boolean isHealthy() {
    try {
      return servers.stream().map(Machines::cluster).allMatch(this::isHealthy);
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private boolean isHealthy(ClusterInfo cluster) {
    List<String> workers = cluster.getWorkersList().stream().map(w -> w.getId()).toList();
    return cluster.getSurvivesLoss()
        && cluster.getMembersCount() == servers.size()
        && cluster.getMembersList().stream()
            .allMatch(
                member ->
                    member.getVotes()
                        && !member.getLacksRuns()
                        && member.getRefusal().isEmpty()
                        && workers.contains(member.getId()));
  }

  /** The leader's index in {@link #servers} according to the first server; 0 in an election. */
  public int leaderIndex() {
    List<String> addresses = servers.stream().map(Machine::address).toList();
    return cluster(servers.getFirst()).getMembersList().stream()
        .filter(ClusterInfo.Member::getLeads)
        .map(member -> addresses.indexOf(member.getAddress()))
        .findFirst()
        .orElse(0);
  }

  public static ClusterInfo cluster(Machine server) {
    return server
        .api()
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .getCluster(GetClusterRequest.getDefaultInstance());
  }

  /** A CLI on the test host, in the project directory, with all servers' addresses. */
  public ClusterClient cli() {
    return new ClusterClient(addresses(), layout.project());
  }

  /** A CLI that connects through one server or load balancer. */
  public ClusterClient cli(Machine through) {
    return new ClusterClient(through.address(), layout.project());
  }

  /** Cuts a machine off from all others, in both directions. The test can still reach it. */
  public void isolate(Machine machine) throws Exception {
    for (Machine other : all) {
      if (!other.equals(machine) && other.isOn()) {
        machine.dropPacketsTo(other);
        other.dropPacketsTo(machine);
      }
    }
  }

  /** Ends all partitions. */
  public void heal() throws Exception {
    for (Machine machine : all) {
      if (machine.isOn()) {
        machine.stopDroppingPackets();
      }
    }
  }

  /** Boots a machine that runs HAProxy with deploy/haproxy.cfg. */
  public Machine addHaproxy() throws Exception {
    return addBalancer(shipped("haproxy.cfg"), "haproxy", "-db", "-f", "/disk/config");
  }

  /** Boots a machine that runs nginx with deploy/nginx.conf. */
  public Machine addNginx() throws Exception {
    String config = LoadBalancerTest.nginxConfig(shipped("nginx.conf"));
    return addBalancer(config, "nginx", "-e", "stderr", "-p", "/disk", "-c", "/disk/config");
  }

  private String shipped(String name) throws IOException {
    String text = Files.readString(Launcher.root().resolve("deploy").resolve(name));
    for (int i = 0; i < servers.size(); i++) {
      text = text.replace("10.0.0." + (i + 1), servers.get(i).host());
    }
    return text;
  }

  private Machine addBalancer(String config, String... command) throws Exception {
    Shell.assumeInstalled(command[0]);
    Machine machine = add(command[0]);
    Files.writeString(machine.disk().resolve("config"), config);
    machine.start(List.of(command));
    Await.until(
        machine + " forwards calls",
        () -> {
          if (!machine.isServiceRunning()) {
            throw new IllegalStateException(machine + " ended:\n" + machine.log());
          }
          try {
            return cluster(machine).getSurvivesLoss();
          } catch (StatusRuntimeException e) {
            return false;
          }
        });
    return machine;
  }

  @Override
  public void close() {
    all.forEach(Machine::close);
    rack.close();
  }
}
