name: predator
plugintype: hook
hooktype: post
image: example.org/predator:3
entrypoint: {shell: /bin/sh, script: /opt/predator}
