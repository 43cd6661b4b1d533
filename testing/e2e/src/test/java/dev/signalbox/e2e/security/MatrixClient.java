package dev.signalbox.e2e.security;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Calls any API method with a fixed token, over gRPC or REST. */
record MatrixClient(String token, Channel channel, HttpClient http, String httpAddress) {
  /** The status in gRPC's terms, and the responses or the error as text. */
  record Outcome(Status.Code code, String text) {
    /** For a batch response with one denied item, returns that denial as the outcome. */
    Outcome ofItem() {
      boolean denied = code == Status.Code.OK && text.matches("(?s)\\W*items\\b.*SB-AUTH-403.*");
      return denied ? new Outcome(Status.Code.PERMISSION_DENIED, text) : this;
    }
  }

  Outcome grpc(Descriptors.MethodDescriptor rpc, Message request) {
    MethodDescriptor<Message, Message> method =
        MethodDescriptor.<Message, Message>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName(Operation.of(rpc).name())
            .setRequestMarshaller(ProtoUtils.marshaller(request))
            .setResponseMarshaller(
                ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(rpc.getOutputType())))
            .build();
    StringBuilder text = new StringBuilder();
    try {
      ClientCalls.blockingServerStreamingCall(
              channel, method, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS), request)
          .forEachRemaining(text::append);
      return new Outcome(Status.Code.OK, text.toString());
    } catch (StatusRuntimeException e) {
      return new Outcome(e.getStatus().getCode(), text + String.valueOf(e.getMessage()));
    }
  }

  static String path(HttpRoute route) {
    return route.getGet() + route.getPost() + route.getDelete();
  }

  /** The request field in the route's path. */
  static Optional<FieldDescriptor> pathField(HttpRoute route, Message request) {
    String name =
        route.getField().isEmpty() ? path(route).replaceAll(".*\\{|}.*", "") : route.getField();
    return Optional.ofNullable(request.getDescriptorForType().findFieldByName(name));
  }

  Outcome rest(HttpRoute route, Message request, String accept) throws Exception {
    Message.Builder rest = request.toBuilder();
    String path = path(route);
    for (FieldDescriptor field : pathField(route, request).stream().toList()) {
      String value = (String) request.getField(field);
      path = path.replaceFirst("\\{\\w+}", value.isEmpty() ? "absent" : encoded(value));
      rest.clearField(field);
    }
    if (!route.getFixed().isEmpty()) {
      rest.clearField(
          request.getDescriptorForType().findFieldByName(route.getFixed().split("=", 2)[0]));
    }
    if (route.getId().equals("keepJob")) {
      return send(
          "POST",
          path,
          ApplyJobsRequest.parseFrom(request.toByteString()).getDocuments(0).getText(),
          accept);
    }
    if (route.hasPost()) {
      return send("POST", path, JsonFormat.printer().print(rest), accept);
    }
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (var field : rest.getAllFields().entrySet()) {
      for (Object item :
          field.getValue() instanceof List<?> items ? items : List.of(field.getValue())) {
        query.add(field.getKey().getJsonName() + "=" + encoded(text(item)));
      }
    }
    if (route.getId().equals("downloadArtifact")) {
      query.add("path=" + RoleFixtures.ARTIFACT);
    }
    return send(route.getMethodCase().name(), path + query, "", accept);
  }

  /** The only messages in a query are times and durations, which JSON writes as strings. */
  private static String text(Object value) throws InvalidProtocolBufferException {
    return value instanceof Message message
        ? JsonFormat.printer().print(message).replace("\"", "")
        : value.toString();
  }

  Outcome send(String method, String path, String json, String accept) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("https://" + httpAddress + path))
            .header("Accept", accept)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    Status.Code code =
        Stream.of(ErrorCode.Status.values())
            .filter(kind -> kind.http() == response.statusCode())
            .map(ServiceException::grpc)
            .findFirst()
            .orElse(response.statusCode() < 400 ? Status.Code.OK : Status.Code.UNKNOWN);
    return new Outcome(code, response.body());
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
