package dev.signalbox.e2e.chaos;

/** The jobs of {@link ChaosLoad}. Their tasks run the script of {@link ChaosWitness}. */
enum ChaosJob {
  /** Runs longer than a worker's lease, so that a retry could overlap the first attempt. */
  LONG("PRODUCES\nscript: exec bash TASK 48", 3),
  /** The first attempt of "flaky" fails. "last" exits with 9 if it gets a wrong artifact. */
  PIPELINE(
      """
      tasks:
        first:
          script: yes $SIGNALBOX_RUN | head -2000 >file && exec bash TASK 1
          artifacts: file
        flaky: {script: exec bash TASK 1 1, needs: first, PRODUCES}
        beside: {script: exec bash TASK 3, needs: first}
        last:
          script: test $(grep -cx $SIGNALBOX_RUN file) = 2000 || exit 9; exec bash TASK 1
          needs: [flaky, beside]
      """,
      2),
  /** Uses up its retries, so "last" must never start. */
  FAILING(
      """
      tasks:
        first: {script: exec bash TASK 1 99, PRODUCES}
        last: {script: exec bash TASK 1, needs: first}
      """,
      1),
  LIMITED("queue: limited\nscript: exec bash TASK 6", 4),
  /** Submitted and cancelled by {@link ChaosHistory}. */
  RECORDED("script: exec bash TASK 1", 0),
  /** Triggered by dataset updates. {@link ChaosDatasets} adds the {@code on} trigger. */
  CONSUMER("env: {UPDATES: '${run.updates}'}\nscript: exec bash TASK 0", 0),
  SCHEDULED("schedule: {every: 2s, catchup: all, overlap: allow}\nscript: exec bash TASK 1", 0);

  static final int RETRIES = 2;
  static final int QUEUE_LIMIT = 2;
  static final int SCHEDULE_EVERY_S = 2;

  private final String body;
  private final int clients;

  ChaosJob(String body, int clients) {
    this.body = body;
    this.clients = clients;
  }

  /** How many clients submit this job, each one run at a time. */
  int clients() {
    return clients;
  }

  /** A unique job name for one submission, which also serves as its request id. */
  String jobName(int number) {
    return name() + "-" + number;
  }

  /** Whether this task's success updates the dataset "made". */
  boolean produces(String task) {
    return this == LONG || (this == PIPELINE && task.equals("flaky"));
  }

  static ChaosJob of(String jobName) {
    return valueOf(jobName.substring(0, jobName.indexOf('-')));
  }

  String document(String jobName, ChaosWitness witness) {
    return "name: %s\ndefaults: {retries: {count: %d, delay: 200ms}}\n%s"
        .formatted(jobName, RETRIES, body.replace("TASK", witness.script().toString()));
  }
}
