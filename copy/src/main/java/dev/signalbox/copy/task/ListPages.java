package dev.signalbox.copy.task;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.ListEnvelope;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.tabular.JsonPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds out whether JSON files with {@code items} are errors, or only a part of a list. */
final class ListPages {
  private Optional<String> error = Optional.empty();
  private Optional<String> incomplete = Optional.empty();
  private Optional<String> more = Optional.empty();
  private Optional<Long> total = Optional.empty();
  private Optional<Long> pageCount = Optional.empty();
  private int pages;
  private long items;

  /** The files may be all pages of one list, in any order, so one last page is enough. */
  void add(String location, JsonPage page) {
    ListEnvelope envelope = page.envelope();
    if (error.isEmpty() && envelope.reportsError(page.count() > 0)) {
      error =
          Optional.of(
              location + " reports an error: " + Bounds.cut(envelope.fields().toString(), 300));
    }
    incomplete = incomplete.or(envelope::incomplete);
    more = (pages == 0 || more.isPresent()) ? envelope.more(page.count() > 0) : more;
    total = smaller(total, envelope.total());
    pageCount = smaller(pageCount, envelope.pageCount());
    pages++;
    items += page.count();
  }

  /** Items may be added or removed while the pages are saved. */
  private static Optional<Long> smaller(Optional<Long> old, Optional<Long> next) {
    return next.map(number -> Math.min(number, old.orElse(number))).or(() -> old);
  }

  List<String> warnings(boolean partial) {
    List<String> warnings = new ArrayList<>();
    error.ifPresent(text -> warnings.add(WarningCode.HTTP_ERROR_BODY.prefix() + text + "."));
    incomplete
        .or(() -> more)
        .or(this::shortfall)
        .filter(_ -> !partial)
        .ifPresent(
            text ->
                warnings.add(
                    WarningCode.HTTP_MORE_PAGES.prefix()
                        + text
                        + ". Fetch the list with \"http\" and \"pages\", or set \"partial: true\" in \"load\"."));
    return warnings;
  }

  private Optional<String> shortfall() {
    return total.isPresent()
        ? total
            .filter(all -> items < all)
            .map(all -> "the list has a total of %d items, but %d were read".formatted(all, items))
        : pageCount
            .filter(all -> pages < all)
            .map(all -> "the list has %d pages, but %d were read".formatted(all, pages));
  }
}
