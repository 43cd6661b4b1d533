name: transporter
plugintype: hook
hooktype: post
dependson: [predator]
image: example.org/transporter:2
entrypoint: {shell: /bin/sh, script: /opt/transporter}
