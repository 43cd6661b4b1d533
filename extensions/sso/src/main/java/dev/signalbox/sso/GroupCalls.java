package dev.signalbox.sso;

import dev.signalbox.api.v1.GroupRoles;
import dev.signalbox.api.v1.ListGroupsRequest;
import dev.signalbox.api.v1.ListGroupsResponse;
import dev.signalbox.core.auth.GroupBinding;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.wire.GrantMessages;
import java.util.Optional;

/** Handles the API calls that assign roles to identity provider groups. */
record GroupCalls(AuthStore store) {
  GroupRoles set(Caller caller, GroupRoles request) {
    GroupBinding binding = store.binding(request.getGroup(), request.getGrantsList());
    store.updateKeepingAdmin(caller, GroupBinding.KIND, binding.group(), _ -> Optional.of(binding));
    return message(binding);
  }

  ListGroupsResponse list(ListGroupsRequest request) {
    var page =
        store.page(
            GroupBinding.KIND, request.getPageSize(), request.getPageToken(), GroupCalls::message);
    return ListGroupsResponse.newBuilder()
        .addAllGroups(page.items())
        .setNextPageToken(page.nextToken())
        .build();
  }

  GroupRoles delete(Caller caller, String group) {
    GroupBinding binding =
        store
            .now()
            .get(GroupBinding.KIND, group)
            .orElseThrow(
                () ->
                    AuthErrors.notFound(
                        "group %s has no roles; see: signalbox auth group list"
                            .formatted(Quoting.quote(group))));
    store.updateKeepingAdmin(caller, GroupBinding.KIND, group, _ -> Optional.empty());
    return message(binding);
  }

  private static GroupRoles message(GroupBinding binding) {
    return GroupRoles.newBuilder()
        .setGroup(binding.group())
        .addAllGrants(GrantMessages.messages(binding.grants()))
        .build();
  }
}
