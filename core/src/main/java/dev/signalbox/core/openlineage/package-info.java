/**
 * The outbox of run events that wait to be sent to an OpenLineage endpoint. Must not know their
 * JSON format or the endpoint.
 */
@NullMarked
package dev.signalbox.core.openlineage;

import org.jspecify.annotations.NullMarked;
