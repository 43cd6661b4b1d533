package dev.signalbox.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ListNamespacesRequest;
import dev.signalbox.api.v1.ListNamespacesResponse;
import dev.signalbox.api.v1.Namespace;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionTest {
  private static ListNamespacesResponse page(String name, String next) {
    return ListNamespacesResponse.newBuilder()
        .addNamespaces(Namespace.newBuilder().setName(name))
        .setNextPageToken(next)
        .build();
  }

  @Test
  void pagesAreJoinedIntoOneResponseWithoutAToken() {
    var pages = Map.of("", page("a", "1"), "1", page("b", "2"), "2", page("c", ""));

    ListNamespacesResponse all =
        Session.joinPages(
            ListNamespacesRequest.getDefaultInstance(),
            request -> pages.getOrDefault(request.getPageToken(), page("?", "")));

    assertThat(all.getNamespacesList()).map(Namespace::getName).containsExactly("a", "b", "c");
    assertThat(all.getNextPageToken()).isEmpty();
  }
}
