/** Formats alerts, and delivers them by HTTP and SMTP. Must not decide when one is due. */
@NullMarked
package dev.signalbox.server.service.alert;

import org.jspecify.annotations.NullMarked;
