name: check
plugintype: hook
hooktype: pre
image: example.org/check:1
entrypoint: {shell: /bin/sh, script: /opt/check}
