/**
 * Opens and answers approvals, and finds those that a manually set outcome or a retry would bypass.
 * Must not know who may answer.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.approval;
