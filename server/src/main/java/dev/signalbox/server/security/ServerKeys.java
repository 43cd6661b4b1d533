package dev.signalbox.server.security;

import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.tls.CertificateFiles;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.security.auth.NodeSecurity;
import dev.signalbox.server.security.rotation.SecretKeys;
import java.io.IOException;
import java.util.Optional;

/**
 * This server's keys and certificates. The ports need them before there is any state.
 *
 * @param files the operator's own certificate, if one is configured
 */
public record ServerKeys(NodeSecurity node, SecretKeys secrets, Optional<CertificateFiles> files) {
  public static ServerKeys load(ServerConfig config, DataDir dataDir) throws IOException {
    var node = new NodeSecurity(config, dataDir.root(), dataDir.member(), dataDir.key());
    var secrets = new SecretKeys(dataDir.key(), dataDir.root());
    Optional<CertificateFiles> files =
        config
            .listen()
            .tls()
            .files()
            .map(pair -> new CertificateFiles(pair.certificate(), pair.key(), node.tls()));
    if (files.isPresent()) {
      files.get().load();
    }
    return new ServerKeys(node, secrets, files);
  }

  public ServerTls tls() {
    return node.tls();
  }
}
