package dev.signalbox.copy.file;

import dev.signalbox.tabular.TableFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.dhatim.fastexcel.reader.CellRangeAddress;

/**
 * A sheet's metadata.
 *
 * @param uncalculated whether a program wrote the formulas, with 0 in place of their values
 * @param merged the merged ranges that span several rows, by their first row, from 1
 */
record SheetSettings(boolean uncalculated, Map<Integer, List<CellRangeAddress>> merged) {
  static SheetSettings read(Path file, String sheetId) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      String part =
          attributes(zip, "xl/_rels/workbook.xml.rels", "Relationship", "Id", "Target").stream()
              .filter(link -> link.getFirst().equals(sheetId))
              .map(List::getLast)
              .map(target -> target.startsWith("/") ? target.substring(1) : "xl/" + target)
              .findFirst()
              .orElse("");
      return new SheetSettings(
          attributes(zip, "xl/workbook.xml", "calcPr", "fullCalcOnLoad").stream()
              .anyMatch(value -> value.getFirst().matches("1|true")),
          attributes(zip, part, "mergeCell", "ref").stream()
              .map(ref -> CellRangeAddress.valueOf(ref.getFirst()))
              .filter(range -> range.getLastRow() > range.getFirstRow())
              .collect(Collectors.groupingBy(range -> range.getFirstRow() + 1)));
    } catch (XMLStreamException | IllegalArgumentException e) {
      throw new TableFileException("the sheet is damaged: " + e.getMessage());
    }
  }

  /** Returns the attributes {@code names} of each matching XML element in the zip entry. */
  private static List<List<String>> attributes(
      ZipFile zip, String part, String element, String... names)
      throws IOException, XMLStreamException {
    List<List<String>> found = new ArrayList<>();
    ZipEntry entry = zip.getEntry(part);
    if (entry == null) {
      return found;
    }
    XMLInputFactory factory = XMLInputFactory.newFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    try (InputStream in = zip.getInputStream(entry)) {
      XMLStreamReader xml = factory.createXMLStreamReader(in);
      while (xml.hasNext()) {
        if (xml.next() == XMLStreamReader.START_ELEMENT && xml.getLocalName().equals(element)) {
          found.add(
              Stream.of(names)
                  .map(name -> Objects.requireNonNullElse(xml.getAttributeValue(null, name), ""))
                  .toList());
        }
      }
    }
    return found;
  }
}
