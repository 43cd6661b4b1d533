/**
 * Opens and answers approvals, and finds those that a mark or a retry would bypass. Must not know
 * who may answer.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.approval;
