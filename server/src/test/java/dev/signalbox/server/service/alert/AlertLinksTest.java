package dev.signalbox.server.service.alert;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Unresolved;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlertLinksTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String UI = "https://jobs.example.com/signalbox/ui/";
  private static final String RUN = UI + "runs/r42";
  private static final String JOB = UI + "jobs/team-a/hourly";

  /** The first incident's detail text tries to spoof a link line. */
  private static final Digest DIGEST =
      new Digest(
          1,
          0,
          List.of(2, 0, 0, 1),
          List.of(
              new Incident(AlertEvent.FAILURE, "nightly", 42, 0, "no table\n  https://other.test"),
              new Incident(AlertEvent.LATE, "team-a/hourly", 0, 0, ""),
              Incident.ofServer("n2", true, 0, "")));

  private final AlertMessage message = AlertText.message("ops", DIGEST, UI);

  @Test
  void aWebhookGetsThePageOfEachRunOrJob() {
    JsonNode body = JSON.valueToTree(message.document());
    assertThat(body.findValuesAsText("url")).containsExactly(RUN, JOB, "");
  }

  @Test
  void textHasEachLinkOnItsOwnLine() {
    assertThat(message.text().lines()).contains("  " + RUN, "  " + JOB);
    assertThat(String.valueOf(ChatPayloads.slack(message).get("text")).lines())
        .contains("  " + RUN);
  }

  @Test
  void discordGetsOnlyOurLinksOutsideTheCodeBlock() {
    assertThat(String.valueOf(ChatPayloads.discord(message).get("content")))
        .containsOnlyOnce(RUN)
        .endsWith("```\n<" + RUN + ">\n<" + JOB + ">");
  }

  @Test
  void teamsCanOpenOnlyOurLinks() {
    JsonNode body = JSON.valueToTree(ChatPayloads.teams(message));
    assertThat(body.findValuesAsText("url")).containsExactly(RUN, JOB);
  }

  @Test
  void aRecoveryNamesWhatIsUnresolvedEvenWithoutDetails() {
    var recovery =
        new Incident(AlertEvent.RECOVERY, "fx", 9, 0, "after 1 failed")
            .with("window 2", new Unresolved(1, List.of(7L)));
    var digest = new Digest(1, 0, List.of(0, 1, 0, 0), List.of(recovery));

    for (AlertMessage alert :
        List.of(AlertText.message("ops", digest, UI), AlertText.withoutDetails("ops", digest))) {
      assertThat(alert.text())
          .contains(
              "fx runs again, but 1 failure is unresolved (r7)", "signalbox retry r7 --failed")
          .doesNotContain("recovered");
      JsonNode body = JSON.valueToTree(alert.document());
      assertThat(body.at("/first/0/event").asText()).isEqualTo("recovery");
      assertThat(body.at("/first/0/unresolved_runs/0").asText()).isEqualTo("r7");
    }
  }

  @Test
  void aJobsMetadataIsShownAsText() {
    var job = new JobMetadata("<!channel>\n  https://other.test", "ann", List.of("a", "b"));
    var approval =
        new Incident(
            AlertEvent.APPROVAL, "nightly", 42, 0, "Publish?", "", job, "", Unresolved.NONE);
    AlertMessage alert =
        AlertText.message("ops", new Digest(1, 0, List.of(0, 0, 0, 0, 1), List.of(approval)), UI);
    assertThat(alert.text().lines())
        .containsExactly(
            "nightly needs approval (1970-01-01T00:00:00Z, r42): Publish?",
            "  owner: ann; tags: a, b; description: <!channel>",
            "  " + RUN);
    assertThat(String.valueOf(ChatPayloads.slack(alert).get("text"))).doesNotContain("<!");
    JsonNode body = JSON.valueToTree(alert.document());
    assertThat(body.at("/first/0/description").asText()).isEqualTo(job.description());
    assertThat(body.at("/first/0/tags/1").asText()).isEqualTo("b");
  }
}
