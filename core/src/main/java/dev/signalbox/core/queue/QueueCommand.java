package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Settings of workers, queues, pools and namespaces. */
public sealed interface QueueCommand extends Command {
  /** Adds a worker, or updates its slots, labels and capacity. */
  record RegisterWorker(WorkerId worker, int slots, List<String> labels, Capacity capacity)
      implements QueueCommand {
    private static final int TAG = 7;
    private static final int WITH_LABELS = 12;
    private static final int WITH_CAPACITY = 54;

    /** The labels of a server's own worker, unless it is given more. */
    public static final List<String> SERVER = List.of(Labels.SERVER);

    public RegisterWorker {
      labels = List.copyOf(labels);
    }

    public RegisterWorker(WorkerId worker, int slots) {
      this(worker, slots, SERVER);
    }

    public RegisterWorker(WorkerId worker, int slots, List<String> labels) {
      this(worker, slots, labels, Capacity.NONE);
    }

    /** This command without the fields that the feature level cannot store. */
    public RegisterWorker storableAt(FeatureLevel level) {
      return level.has(Feature.TASK_TYPES)
          ? this
          : new RegisterWorker(
              worker,
              slots,
              Labels.withoutTaskTypes(labels),
              level.has(Feature.RESOURCES) ? capacity : Capacity.NONE);
    }

    @Override
    public void write(ByteWriter out) {
      if (!capacity.equals(Capacity.NONE)) {
        out.u8(WITH_CAPACITY).string(worker.value()).varint(slots).strings(labels, labels.size());
        capacity.write(out);
        return;
      }
      boolean plain = labels.equals(SERVER);
      out.u8(plain ? TAG : WITH_LABELS).string(worker.value()).varint(slots);
      if (!plain) {
        out.strings(labels, labels.size());
      }
    }
  }

  /** Reports which of the capabilities required by policies the worker has. */
  record ReportCapabilities(WorkerId worker, Capabilities capabilities) implements QueueCommand {
    private static final int TAG = 50;

    @Override
    public void write(ByteWriter out) {
      capabilities.write(out.u8(TAG).string(worker.value()));
    }
  }

  /**
   * Discards the heap size that a removed server had reported. The smallest heap of any server
   * limits the size of the replicated state.
   */
  record ForgetServer(WorkerId server) implements QueueCommand {
    private static final int TAG = 56;

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.STATE_BUDGET).u8(TAG).string(server.value());
    }
  }

  /**
   * Stops or resumes giving new tasks to a worker.
   *
   * @param deadlineMs after this long, the worker's remaining attempts are stopped; 0 for never
   */
  record DrainWorker(WorkerId worker, boolean drained, long deadlineMs) implements QueueCommand {
    private static final int TAG = 34;
    private static final int WITH_DEADLINE = 61;

    public DrainWorker(WorkerId worker, boolean drained) {
      this(worker, drained, 0);
    }

    @Override
    public void write(ByteWriter out) {
      if (deadlineMs > 0 && drained) {
        out.uses(Feature.ELASTIC_WORKERS)
            .u8(WITH_DEADLINE)
            .string(worker.value())
            .varint(deadlineMs);
      } else {
        out.uses(Feature.WORKER_POLICY).u8(TAG).string(worker.value()).bool(drained);
      }
    }
  }

  /** Removes a worker that is shutting down. Rejected while it has {@link Drains#isBusy work}. */
  record DeregisterWorker(WorkerId worker) implements QueueCommand {
    private static final int TAG = 62;

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.ELASTIC_WORKERS).u8(TAG).string(worker.value());
    }
  }

  /** Records the longest lease that a worker may hold. */
  record SetLease(long leaseMs) implements QueueCommand {
    private static final int TAG = 35;

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.WORKER_POLICY).u8(TAG).varint(leaseMs);
    }
  }

  /** Retention has deleted runs, so their output no longer counts for quotas. */
  record ExpireOutput(StoredOutput.Expiry expiry) implements QueueCommand {
    private static final int TAG = 51;

    @Override
    public void write(ByteWriter out) {
      expiry.write(out.u8(TAG));
    }
  }

  /**
   * Sets a queue from the configuration file, unless a user has set it. Concurrency 0 removes the
   * queue once it is empty.
   */
  record ConfigureQueue(String name, int concurrency) implements QueueCommand {
    private static final int TAG = 9;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).string(name).varint(concurrency);
    }
  }

  /** A user creates or changes a queue. Concurrency 0 deletes it, if it has no runs. */
  record SetQueue(String name, int concurrency) implements QueueCommand {
    private static final int TAG = 25;

    public SetQueue {
      FullName.require("queue", name);
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).string(name).varint(concurrency);
    }
  }

  /** Sets the default engines, for tasks that do not specify one. */
  record ConfigureEngines(DefaultEngines engines) implements QueueCommand {
    private static final int TAG = 32;

    @Override
    public void write(ByteWriter out) {
      engines.write(out.u8(TAG));
    }
  }

  /** Sets a namespace's weight in the fair share. */
  record WeighNamespace(String name, int weight) implements QueueCommand {
    private static final int TAG = 26;

    public WeighNamespace {
      Bounds.requireName("namespace", name);
      if (weight < 1 || weight > NamespaceLoad.WEIGHT_MAX) {
        throw new IllegalArgumentException("a namespace of weight " + weight);
      }
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).string(name).varint(weight);
    }
  }

  /** Creates or resizes a pool. With 0 slots none of its tasks start, and -1 deletes it. */
  record SetPool(String name, int slots) implements QueueCommand {
    private static final int TAG = 41;

    public SetPool {
      FullName.require("pool", name);
      if (slots < -1 || slots > PoolUse.SLOTS_MAX) {
        throw new IllegalArgumentException("a pool of " + slots + " slots");
      }
    }

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.POOLS).u8(TAG).string(name).zigzag(slots);
    }
  }

  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case RegisterWorker.TAG ->
          new RegisterWorker(new WorkerId(in.string()), in.count(Integer.MAX_VALUE));
      case RegisterWorker.WITH_LABELS ->
          new RegisterWorker(new WorkerId(in.string()), in.count(Integer.MAX_VALUE), in.strings());
      case RegisterWorker.WITH_CAPACITY ->
          new RegisterWorker(
              new WorkerId(in.string()),
              in.count(Integer.MAX_VALUE),
              in.strings(),
              Capacity.read(in));
      case ReportCapabilities.TAG ->
          new ReportCapabilities(new WorkerId(in.string()), Capabilities.read(in));
      case ForgetServer.TAG -> new ForgetServer(new WorkerId(in.string()));
      case DrainWorker.TAG -> new DrainWorker(new WorkerId(in.string()), in.bool());
      case DrainWorker.WITH_DEADLINE ->
          new DrainWorker(new WorkerId(in.string()), true, in.varint());
      case DeregisterWorker.TAG -> new DeregisterWorker(new WorkerId(in.string()));
      case SetLease.TAG -> new SetLease(in.varint());
      case ExpireOutput.TAG -> new ExpireOutput(StoredOutput.Expiry.read(in));
      case ConfigureQueue.TAG -> new ConfigureQueue(in.string(), in.count(Integer.MAX_VALUE));
      case SetQueue.TAG -> new SetQueue(in.string(), in.count(Integer.MAX_VALUE));
      case ConfigureEngines.TAG -> new ConfigureEngines(DefaultEngines.read(in));
      case WeighNamespace.TAG -> new WeighNamespace(in.string(), in.count(Integer.MAX_VALUE));
      case SetPool.TAG -> new SetPool(in.string(), in.zigzagInt());
      default -> null;
    };
  }
}
