package dev.signalbox.wire;

import dev.signalbox.api.v1.Grant;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NarrowRole;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts roles to and from API messages. */
public final class GrantMessages {
  private GrantMessages() {}

  public static List<Grant> messages(Grants grants) {
    return Stream.concat(
            grants.roles().entrySet().stream()
                .map(each -> message(each.getValue().text(), each.getKey())),
            grants.narrow().stream().map(role -> message(role.text(), Grants.EVERY)))
        .toList();
  }

  private static Grant message(String role, String namespace) {
    return Grant.newBuilder().setRole(role).setNamespace(namespace).build();
  }

  /** Throws {@link IllegalArgumentException}, with a message for users, for an invalid grant. */
  public static Grants grants(List<Grant> messages) {
    if (messages.size() > Grants.NAMESPACES_MAX) {
      throw new IllegalArgumentException(
          "there are %d grants, and the limit is %d"
              .formatted(messages.size(), Grants.NAMESPACES_MAX));
    }
    Grants all = Grants.NONE;
    for (Grant grant : messages) {
      String namespace = grant.getNamespace();
      Optional<NarrowRole> narrow = NarrowRole.parse(grant.getRole());
      if (narrow.isPresent()) {
        if (!namespace.isEmpty() && !namespace.equals(Grants.EVERY)) {
          throw new IllegalArgumentException(
              "the role %s applies to the whole cluster, and cannot be limited to the namespace %s"
                  .formatted(grant.getRole(), Quoting.quote(namespace)));
        }
        all = all.plus(Grants.of(narrow.get()));
        continue;
      }
      if (!namespace.equals(Grants.EVERY) && !Bounds.isName(namespace)) {
        throw new IllegalArgumentException(
            Quoting.quote(namespace) + " is not a namespace; use a name, or \"*\" for all");
      }
      Role role =
          Role.parse(grant.getRole())
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          Quoting.quote(grant.getRole()) + " is not a role; use " + Role.FORM));
      all = all.plus(Grants.of(role, namespace));
    }
    return all;
  }
}
