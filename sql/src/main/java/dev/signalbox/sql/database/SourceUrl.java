package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A parsed data source URL: {@code
 * [jdbc:]KIND://[USER[:PASSWORD]@]HOST[:PORT]/DATABASE?NAME=VALUE&…}, or SQLFlow's {@code
 * mysql://USER:PASSWORD@tcp(HOST:PORT)/…}. For other forms, only the kind is parsed.
 *
 * @param kind the scheme before the first colon
 * @param rest the text after that colon, without credentials and query
 * @param settings the decoded query parameters, in order
 * @param goForm whether the URL has the syntax of Go's driver, whose options differ
 */
public record SourceUrl(
    String kind,
    String rest,
    String user,
    String password,
    Map<String, String> settings,
    boolean goForm) {

  public static SourceUrl parse(String url) throws RejectedException {
    String text = Datasource.withoutJdbc(url);
    String kind = Datasource.kind(url);
    String rest = text.substring(Math.min(text.length(), kind.length() + 1));
    if (!rest.startsWith("//")) {
      return new SourceUrl(kind, rest, "", "", Map.of(), false);
    }
    int tcp = rest.indexOf("@tcp(");
    boolean goForm = tcp >= 0 || rest.startsWith("//tcp(");
    int question = rest.indexOf('?', Math.max(0, tcp));
    String query = question < 0 ? "" : rest.substring(question + 1);
    String head = question < 0 ? rest.substring(2) : rest.substring(2, question);
    // A password may contain @ or a slash, so split at the last @ before the host.
    int at = goForm ? Math.max(-1, tcp - 2) : head.lastIndexOf('@');
    String who = at < 0 ? "" : head.substring(0, at);
    String place = head.substring(at + 1);
    if (goForm) {
      place = withoutTcp(place);
    }
    int colon = who.indexOf(':');
    String user = colon < 0 ? who : who.substring(0, colon);
    String password = colon < 0 ? "" : who.substring(colon + 1);
    return new SourceUrl(
        kind,
        "//" + place,
        goForm ? user : decode(user),
        goForm ? password : decode(password),
        settings(query),
        goForm);
  }

  /** Also parses the query of a URL such as {@code jdbc:mariadb:sequential://…?…}. */
  SourceUrl withSettings() {
    int question = rest.indexOf('?');
    if (question < 0) {
      return this;
    }
    Map<String, String> parsed = settings(rest.substring(question + 1));
    return new SourceUrl(kind, rest.substring(0, question), user, password, parsed, goForm);
  }

  /** The JDBC URL, without user and password. */
  String jdbcUrl() {
    StringBuilder url = new StringBuilder("jdbc:").append(kind).append(':').append(rest);
    char before = '?';
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      url.append(before).append(setting.getKey()).append('=').append(setting.getValue());
      before = '&';
    }
    return url.toString();
  }

  /** Converts SQLFlow's {@code hive://…?auth=NOSASL&session.NAME=VALUE} for Hive's driver. */
  String hiveUrl() {
    StringBuilder url = new StringBuilder("jdbc:hive2:").append(rest);
    if (settings.getOrDefault("auth", "").equalsIgnoreCase("NOSASL")) {
      url.append(";auth=noSasl");
    }
    char before = '?';
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      if (setting.getKey().startsWith("session.")) {
        url.append(before).append(setting.getKey().substring("session.".length()));
        url.append('=').append(setting.getValue());
        before = ';';
      }
    }
    return url.toString();
  }

  private static String withoutTcp(String place) throws RejectedException {
    int end = place.indexOf(')');
    if (end < 0) {
      throw new RejectedException(
          ErrorCode.SQL_INVALID_INPUT,
          "the data source's URL has \"tcp(\" without \")\": write"
              + " mysql://USER:PASSWORD@tcp(HOST:PORT)/DATABASE");
    }
    return place.substring("tcp(".length(), end) + place.substring(end + 1);
  }

  private static Map<String, String> settings(String query) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String each : query.split("&", -1)) {
      if (!each.isEmpty()) {
        int equals = each.indexOf('=');
        String name = equals < 0 ? each : each.substring(0, equals);
        settings.put(decode(name), equals < 0 ? "" : decode(each.substring(equals + 1)));
      }
    }
    return settings;
  }

  /** Percent-decodes text. Unlike in HTML forms, a plus sign stays a plus sign. */
  private static String decode(String text) {
    try {
      return text.indexOf('%') < 0
          ? text
          : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return text; // The percent sign is literal.
    }
  }
}
