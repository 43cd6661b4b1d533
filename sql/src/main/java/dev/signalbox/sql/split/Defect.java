package dev.signalbox.sql.split;

/** A syntax problem that prevents splitting a program correctly, and where it starts. */
public record Defect(TextPosition place, String message) {}
