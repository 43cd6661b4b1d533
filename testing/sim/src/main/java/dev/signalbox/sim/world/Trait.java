package dev.signalbox.sim.world;

import java.util.Locale;

/** A part of a simulation that the seed switches on, or that a flag forces. */
public enum Trait {
  /** Trigger rules, exit codes, repetition, waits, approvals, task state and started jobs. */
  FLOW,
  POOLS,
  DATASETS,
  QUOTAS,
  RESOURCES,
  /** Schedules, backfills and concurrency limits of registered jobs. */
  SCHEDULES,
  /** Further attempts of failed tasks. */
  RETRIES,
  /** The log starts at an older feature level, which is raised while attempts are live. */
  UPGRADE,
  /** The bare state machine applies some of the leader's plans late. Servers always do. */
  STALE_PLANS,
  /** The bare state machine loses workers. A cluster always does. */
  LOST_WORKERS;

  public String flag() {
    return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
