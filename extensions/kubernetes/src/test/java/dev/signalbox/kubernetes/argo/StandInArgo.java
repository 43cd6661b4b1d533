package dev.signalbox.kubernetes.argo;

import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for Argo's controller and command line. docs/development/argo.md lists what this does
 * not prove.
 */
public final class StandInArgo extends ArgoNamespace {
  private @Nullable StandInController controller;

  @Override
  void startController() {
    controller = new StandInController(this);
  }

  @Override
  void stopController() {
    if (controller != null) {
      controller.close();
    }
  }

  @Override
  public void command(String verb, String name) {
    Resource<Workflow> workflow = workflows().withName(name);
    PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
    switch (verb) {
      case "stop" -> workflow.patch(merge, "{\"spec\": {\"shutdown\": \"Stop\"}}");
      case "terminate" -> workflow.patch(merge, "{\"spec\": {\"shutdown\": \"Terminate\"}}");
      case "suspend" -> workflow.patch(merge, "{\"spec\": {\"suspend\": true}}");
      case "resume" -> workflow.patch(merge, "{\"spec\": {\"suspend\": null}}");
      case "delete" -> workflow.delete();
      case "retry" -> new StandInWorkflow(this, workflow.require()).retry();
      default -> throw new IllegalArgumentException("the stand-in has no command " + verb);
    }
  }
}
