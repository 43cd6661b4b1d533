package dev.signalbox.sql.split;

/**
 * A syntax problem that prevents splitting a program correctly.
 *
 * @param place where the problem starts
 * @param message what is wrong and what to do
 */
public record Defect(TextPosition place, String message) {}
