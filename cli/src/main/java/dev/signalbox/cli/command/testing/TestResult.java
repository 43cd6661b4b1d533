package dev.signalbox.cli.command.testing;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.warning.Warning;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** The result of a job test. {@code differences} are its unmet expectations. */
record TestResult(
    String file, String test, List<String> differences, List<Warning> warnings, double seconds) {
  boolean passed() {
    return differences.isEmpty();
  }

  String json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("file", file).put("test", test).put("passed", passed());
    differences.forEach(json.putArray("differences")::add);
    for (Warning each : warnings) {
      json.withArrayProperty("warnings")
          .addObject()
          .put("code", each.code())
          .put("task", each.task())
          .put("message", each.text());
    }
    return json.put("seconds", new BigDecimal(time(seconds))).toString();
  }

  static String junit(List<TestResult> results) {
    StringWriter text = new StringWriter();
    try {
      XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
      xml.writeStartDocument();
      xml.writeStartElement("testsuite");
      xml.writeAttribute("name", "signalbox");
      xml.writeAttribute("tests", Integer.toString(results.size()));
      long failures = results.stream().filter(result -> !result.passed()).count();
      xml.writeAttribute("failures", Long.toString(failures));
      for (TestResult result : results) {
        result.write(xml);
      }
      xml.writeEndElement();
      xml.writeEndDocument();
    } catch (XMLStreamException e) {
      throw new IllegalStateException("a text can be written to", e);
    }
    return text.append('\n').toString();
  }

  private void write(XMLStreamWriter xml) throws XMLStreamException {
    xml.writeStartElement("testcase");
    xml.writeAttribute("classname", file);
    xml.writeAttribute("name", test);
    xml.writeAttribute("time", time(seconds));
    if (!passed()) {
      xml.writeStartElement("failure");
      xml.writeAttribute("message", differences.getFirst());
      xml.writeCharacters(String.join("\n", differences));
      xml.writeEndElement();
    }
    xml.writeEndElement();
  }

  private static String time(double seconds) {
    return String.format(Locale.ROOT, "%.3f", seconds);
  }
}
