package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** Argo's Workflow resource as JSON trees, so that unknown fields are preserved on update. */
@Group("argoproj.io")
@Version("v1alpha1")
public final class Workflow extends CustomResource<ObjectNode, ObjectNode> implements Namespaced {
  private static final long serialVersionUID = 1;
}
