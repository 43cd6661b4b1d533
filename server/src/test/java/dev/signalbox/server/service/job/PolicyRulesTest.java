package dev.signalbox.server.service.job;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PolicyRulesTest {
  @Test
  void aTaskIsCheckedOnItsQueuesDefaultEngine() {
    List<String> none = List.of();
    var policy = new NamespacePolicy("etl", "1000", List.of("argo"), none, none, none, none);
    AuthState auth = AuthState.NONE.changed(List.of(), List.of(policy));
    JobSpec job = JobSpec.of("etl/job", TaskSpec.of("a", new Action.Command(List.of("true"))));
    assertThatCode(() -> PolicyRules.require(auth, new DefaultEngines("argo", Map.of()), job))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> PolicyRules.require(auth, DefaultEngines.NONE, job))
        .hasMessageContaining("the engine process");
  }
}
