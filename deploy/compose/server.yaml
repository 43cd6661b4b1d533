# The configuration of all three servers. See docs/reference/configuration.md.
data-dir: /var/lib/signalbox
bootstrap: /etc/signalbox/bootstrap
listen: 0.0.0.0:7070
http: 0.0.0.0:7080
public-url: https://localhost:7080
join: [server1:7070, server2:7070, server3:7070]
