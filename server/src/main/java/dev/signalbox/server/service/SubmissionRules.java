package dev.signalbox.server.service;

import dev.signalbox.files.BlobPort;
import dev.signalbox.server.access.ServiceLimits;
import dev.signalbox.server.notify.Receivers;
import dev.signalbox.server.secret.DataSources;
import dev.signalbox.server.secret.NamespaceSecrets;

/** What a submission must keep to, besides what every job must, and what it can name. */
public record SubmissionRules(
    ServiceLimits limits,
    DataSources dataSources,
    NamespaceSecrets secrets,
    Receivers alerts,
    Suspensions suspensions,
    BlobPort blobs,
    Pinning pinning) {}
