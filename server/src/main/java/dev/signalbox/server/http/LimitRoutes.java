package dev.signalbox.server.http;

import com.google.protobuf.Descriptors.Descriptor;
import dev.signalbox.api.v1.DeleteQueueRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListNamespacesResponse;
import dev.signalbox.api.v1.ListQueuesRequest;
import dev.signalbox.api.v1.ListQueuesResponse;
import dev.signalbox.api.v1.Namespace;
import dev.signalbox.api.v1.Queue;
import dev.signalbox.api.v1.SetNamespaceRequest;
import dev.signalbox.api.v1.SetQueueRequest;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.LimitService;
import java.util.List;

/** The paths of queues and namespaces. */
final class LimitRoutes {
  private static final Descriptor SET = SetQueueRequest.getDescriptor();
  private static final Descriptor QUEUE = Queue.getDescriptor();
  private static final Answer LIST = Answer.json(ListQueuesResponse.getDescriptor());

  private static final Descriptor WEIGH = SetNamespaceRequest.getDescriptor();
  private static final Descriptor NAMESPACE = Namespace.getDescriptor();
  private static final Answer NAMESPACES = Answer.json(ListNamespacesResponse.getDescriptor());

  private final LimitService limits;
  private final Answers answers;
  private final Bodies bodies;

  LimitRoutes(LimitService limits, Answers answers, Bodies bodies) {
    this.limits = limits;
    this.answers = answers;
    this.bodies = bodies;
  }

  List<Route> routes() {
    return List.of(
        Calls.get("/v1/queues", "listQueues", "Queues by name, and how they stand", LIST)
            .with(Query.OF_JOBS)
            .by(this::list),
        Calls.post("/v1/queues", "setQueue", "Make a queue, or change its limit", SET, QUEUE)
            .by(this::set),
        new Calls.Draft(
                "DELETE",
                "/v1/queues/{queue}",
                "deleteQueue",
                "Delete it, if no run is in it",
                null,
                List.of(),
                Answer.json(QUEUE))
            .by(this::delete),
        Calls.get("/v1/namespaces", "listNamespaces", "Namespaces, and how they stand", NAMESPACES)
            .by(visit -> answers.send(visit.exchange(), limits.listNamespaces(visit.caller()))),
        Calls.post("/v1/namespaces", "setNamespace", "Say how many turns it has", WEIGH, NAMESPACE)
            .by(this::weigh));
  }

  private void list(Visit visit) {
    ListJobsRequest page = new Query(visit.exchange().query()).jobs();
    ListQueuesRequest request =
        ListQueuesRequest.newBuilder()
            .setNamespace(page.getNamespace())
            .setPageSize(page.getPageSize())
            .setPageToken(page.getPageToken())
            .build();
    answers.send(visit.exchange(), limits.listQueues(visit.caller(), request));
  }

  private void set(Visit visit) throws Exception {
    SetQueueRequest request = bodies.read(visit.exchange(), SetQueueRequest.newBuilder()).build();
    answers.send(visit.exchange(), limits.setQueue(visit.caller(), request));
  }

  private void weigh(Visit visit) throws Exception {
    SetNamespaceRequest request =
        bodies.read(visit.exchange(), SetNamespaceRequest.newBuilder()).build();
    answers.send(visit.exchange(), limits.setNamespace(visit.caller(), request));
  }

  private void delete(Visit visit) {
    DeleteQueueRequest request = DeleteQueueRequest.newBuilder().setName(visit.named()).build();
    answers.send(visit.exchange(), limits.deleteQueue(visit.caller(), request));
  }
}
