/** Tests upgrades from earlier releases, using their stored data and their real servers. */
@NullMarked
package dev.signalbox.e2e.upgrade;

import org.jspecify.annotations.NullMarked;
