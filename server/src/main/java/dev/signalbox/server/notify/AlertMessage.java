package dev.signalbox.server.notify;

import java.util.Map;

/**
 * One message, in the forms that receivers take.
 *
 * @param id the same each time that it is sent
 * @param subject one line
 * @param text for people
 * @param document for programs
 */
record AlertMessage(String id, String subject, String text, Map<String, Object> document) {}
