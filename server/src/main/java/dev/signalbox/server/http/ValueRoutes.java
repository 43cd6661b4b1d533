package dev.signalbox.server.http;

import com.google.protobuf.Descriptors.Descriptor;
import dev.signalbox.api.v1.DeleteValueRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.ListValuesResponse;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SharedValue;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.ValueService;
import java.util.List;

/** The paths of secrets, or of variables. */
final class ValueRoutes {
  private static final Descriptor SET = SetValueRequest.getDescriptor();
  private static final Descriptor VALUE = SharedValue.getDescriptor();
  private static final Answer LIST = Answer.json(ListValuesResponse.getDescriptor());

  private final ValueService values;
  private final Answers answers;
  private final Bodies bodies;

  ValueRoutes(ValueService values, Answers answers, Bodies bodies) {
    this.values = values;
    this.answers = answers;
    this.bodies = bodies;
  }

  List<Route> ofSecrets() {
    return routes("secret", "Secret", "Secrets by name, without their values");
  }

  List<Route> ofVariables() {
    return routes("variable", "Variable", "Variables by name");
  }

  private List<Route> routes(String word, String name, String listed) {
    String path = "/v1/" + word + "s";
    return List.of(
        Calls.get(path, "list" + name + "s", listed, LIST).with(Query.OF_JOBS).by(this::list),
        Calls.post(path, "set" + name, "Set a " + word, SET, VALUE).by(this::set),
        new Calls.Draft(
                "DELETE",
                path + "/{" + word + "}",
                "delete" + name,
                "Delete it",
                null,
                List.of(),
                Answer.json(VALUE))
            .by(this::delete));
  }

  private void list(Visit visit) {
    ListJobsRequest page = new Query(visit.exchange().query()).jobs();
    ListValuesRequest request =
        ListValuesRequest.newBuilder()
            .setNamespace(page.getNamespace())
            .setPageSize(page.getPageSize())
            .setPageToken(page.getPageToken())
            .build();
    answers.send(visit.exchange(), values.list(visit.caller(), request));
  }

  private void set(Visit visit) throws Exception {
    SetValueRequest request = bodies.read(visit.exchange(), SetValueRequest.newBuilder()).build();
    answers.send(visit.exchange(), values.set(visit.caller(), request));
  }

  private void delete(Visit visit) {
    DeleteValueRequest request = DeleteValueRequest.newBuilder().setName(visit.named()).build();
    answers.send(visit.exchange(), values.delete(visit.caller(), request));
  }
}
