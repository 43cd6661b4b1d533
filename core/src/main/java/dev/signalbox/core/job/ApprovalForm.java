package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who may answer an approval, and what they enter.
 *
 * @param by roles, or {@code group:NAME} and {@code user:NAME}; empty for the default
 * @param inputs the form's fields, which become the task's outputs
 * @param defaults the default values of the optional inputs
 */
public record ApprovalForm(List<String> by, List<Parameter> inputs, Map<String, String> defaults) {
  public static final ApprovalForm NONE = new ApprovalForm(List.of(), List.of(), Map.of());

  /** The outputs that every approval has. */
  public static final List<String> OUTPUTS = List.of("by", "reason", "state");

  public ApprovalForm {
    by = List.copyOf(by);
    inputs = List.copyOf(inputs);
    defaults = Bounds.copy(defaults);
  }

  public Optional<String> problem(Map<String, String> given) {
    List<String> names = inputs.stream().map(Parameter::name).toList();
    for (String name : given.keySet()) {
      if (!names.contains(name)) {
        return Optional.of(
            "the approval has no input " + Quoting.quote(name) + Nearest.sentence(name, names));
      }
    }
    for (Parameter input : inputs) {
      String value = given.get(input.name());
      if (value == null && !defaults.containsKey(input.name())) {
        return Optional.of("the approval needs the input " + Quoting.quote(input.name()));
      }
      Optional<String> problem = Optional.ofNullable(value).flatMap(input::problem);
      if (problem.isPresent()) {
        return Optional.of(
            "the input " + Quoting.quote(input.name()) + " must be " + problem.get());
      }
    }
    return Optional.empty();
  }

  void write(ByteWriter out) {
    out.strings(by, by.size()).list(inputs, Parameter::write).map(defaults);
  }

  static ApprovalForm read(ByteReader in) {
    return new ApprovalForm(
        in.strings(), Parameter.read(in, in.count(Bounds.PARAMS_MAX)), in.map());
  }
}
