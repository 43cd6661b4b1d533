name: page
plugintype: hook
hooktype: fail
image: example.org/page:1
entrypoint: {shell: /bin/sh, script: /opt/page}
