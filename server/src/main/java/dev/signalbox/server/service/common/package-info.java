/**
 * What several services need: roles, references to runs, paging, and runs as API messages. Must not
 * know any service.
 */
@NullMarked
package dev.signalbox.server.service.common;

import org.jspecify.annotations.NullMarked;
