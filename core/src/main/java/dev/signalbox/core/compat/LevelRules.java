package dev.signalbox.core.compat;

import dev.signalbox.core.access.AccessRules;
import dev.signalbox.core.alert.AlertRules;
import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.dataset.trigger.ReadinessRules;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.PlacementRules;
import dev.signalbox.core.registry.AdmissionRules;
import dev.signalbox.core.run.FlowRules;
import dev.signalbox.core.run.RecoveryRules;
import dev.signalbox.core.run.RuleSet;
import dev.signalbox.core.run.StoredTexts;
import dev.signalbox.core.schedule.ScheduleRules;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the behavior of a feature level. Each list below has one entry per level, starting at 1.
 * Its last entry also applies to all later levels.
 */
public record LevelRules(
    RuleSet common,
    AdmissionRules admission,
    ScheduleRules schedules,
    ReadinessRules readiness,
    AlertRules alerts,
    AccessRules access,
    PlacementRules placement) {
  private static final List<ValueRules> VALUES =
      List.of(
          new OldValues.Level1(),
          new OldValues.Level2(),
          new OldValues.Level3(),
          new OldValues.Level4(),
          new OldValues.Level5(),
          new OldValues.Level6(),
          new ValueRules());
  private static final List<FlowRules> FLOW =
      List.of(
          new OldFlow.Level1(),
          new OldFlow.Level2(),
          new OldFlow.Level3(),
          new OldFlow.Level4(),
          new OldFlow.Level5(),
          new OldFlow.Level6(),
          new FlowRules());
  private static final List<RecoveryRules> RECOVERY =
      List.of(
          new OldRecovery(),
          new OldRecovery(),
          new OldRecovery(),
          new OldRecovery(),
          new RecoveryRules());
  private static final List<LimitRules> LIMITS =
      List.of(
          new OldLimits.Level1(),
          new OldLimits.Level2(),
          new OldLimits.Level3(),
          new OldLimits.Level4(),
          new OldLimits.Level5(),
          new LimitRules());
  private static final List<StoredTexts> TEXTS =
      List.of(new OldTexts(), new OldTexts(), new StoredTexts());
  private static final List<AdmissionRules> ADMISSION =
      List.of(
          new OldAdmission.Level3(), // Level 1 uses Level3: only Level2 drops SQL options.
          new OldAdmission.Level2(),
          new OldAdmission.Level3(),
          new OldAdmission.Level4(),
          new OldAdmission.Level5(),
          new OldAdmission.Level6(),
          new AdmissionRules());
  private static final List<ScheduleRules> SCHEDULES =
      List.of(
          new OldSchedules.Level2(),
          new OldSchedules.Level2(),
          new OldSchedules.Level3(),
          new OldSchedules.Level4(),
          new OldSchedules.Level5(),
          new OldSchedules.Level6(),
          new ScheduleRules());
  private static final List<ReadinessRules> READINESS =
      List.of(
          new OldReadiness.Level3(),
          new OldReadiness.Level3(),
          new OldReadiness.Level3(),
          new OldReadiness.Level4(),
          new OldReadiness.Level5(),
          new OldReadiness.Level6(),
          new ReadinessRules());
  private static final List<AlertRules> ALERTS =
      List.of(
          new OldAlerts.Level2(),
          new OldAlerts.Level2(),
          new OldAlerts.Level3(),
          new OldAlerts.Level6(),
          new OldAlerts.Level6(),
          new OldAlerts.Level6(),
          new AlertRules());
  private static final List<AccessRules> ACCESS =
      List.of(
          new OldAccess.Level2(),
          new OldAccess.Level2(),
          new OldAccess.Level4(),
          new OldAccess.Level4(),
          new OldAccess.Level6(),
          new OldAccess.Level6(),
          new AccessRules());

  private static final List<LevelRules> ALL =
      Stream.of(FeatureLevel.values()).map(LevelRules::assemble).toList();

  public static LevelRules at(FeatureLevel level) {
    return ALL.get(level.ordinal());
  }

  private static LevelRules assemble(FeatureLevel level) {
    return new LevelRules(
        new RuleSet(
            choose(VALUES, level),
            choose(FLOW, level),
            choose(RECOVERY, level),
            choose(RECOVERY, JobRules.V0_4.limit(level)),
            choose(LIMITS, level),
            choose(TEXTS, level)),
        choose(ADMISSION, level),
        choose(SCHEDULES, level),
        choose(READINESS, level),
        choose(ALERTS, level),
        choose(ACCESS, level),
        placement(level));
  }

  private static PlacementRules placement(FeatureLevel level) {
    if (level.has(Feature.PASSIVE_WAITS)) {
      return new PlacementRules();
    }
    return level.has(Feature.PLANNED_PLACEMENT) ? new OldPlacement.Level6() : new OldPlacement();
  }

  private static <T> T choose(List<T> byLevel, FeatureLevel level) {
    return byLevel.get(Math.min(level.ordinal(), byLevel.size() - 1));
  }
}
