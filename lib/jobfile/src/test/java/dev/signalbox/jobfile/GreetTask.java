package dev.signalbox.jobfile;

import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskType;
import java.util.List;

/** A task type that only these tests install. */
public final class GreetTask implements TaskType {
  private static final Setting WHO =
      new Setting("who", Setting.Form.REQUIRED_TEXT, "A name.")
          .mustBe("one word", text -> !text.contains(" "));

  @Override
  public Declaration declaration() {
    return new Declaration(
        "greet",
        "Prints a greeting.",
        "{who: world}",
        List.of(WHO, new Setting("notes", Setting.Form.MAP, "More to print.")),
        List.of(new Output("length", "Its length.")));
  }

  @Override
  public void run(TaskContext context) {
    context.log().println("hello " + context.text(WHO).orElseThrow());
  }
}
