package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.DeleteValueRequest;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.ListValuesResponse;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SharedValue;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.JobFiles;
import io.grpc.MethodDescriptor;
import java.util.List;

/** The calls for secrets and variables, whose services use the same messages. */
record SharedValues(ProcessContext context, NamespaceOption namespace, TargetOptions target) {
  void set(MethodDescriptor<SetValueRequest, SharedValue> method, String name, String value) {
    set(method, name, SetValueRequest.newBuilder().setValue(value));
  }

  void set(
      MethodDescriptor<SetValueRequest, SharedValue> method,
      String name,
      SetValueRequest.Builder request) {
    request.setName(namespace.job(context, name)).setAuthor(JobFiles.author(context));
    SharedValue set = target.call(context, method, request.build());
    target.printer(context).line(set, set.getName() + " is set");
  }

  List<SharedValue> list(MethodDescriptor<ListValuesRequest, ListValuesResponse> method) {
    var request = ListValuesRequest.newBuilder().setNamespace(namespace.given(context));
    try (Session session = Session.open(context, target)) {
      return session.list(method, request.build(), ListValuesResponse::getValuesList);
    }
  }

  void delete(MethodDescriptor<DeleteValueRequest, SharedValue> method, String name) {
    var request = DeleteValueRequest.newBuilder().setName(namespace.job(context, name));
    SharedValue deleted = target.call(context, method, request.build());
    target.printer(context).line(deleted, deleted.getName() + " is deleted");
  }
}
