/** Uploads and downloads of assets and artifacts. Must not know how blobs are stored. */
@NullMarked
package dev.signalbox.server.service.file;

import org.jspecify.annotations.NullMarked;
