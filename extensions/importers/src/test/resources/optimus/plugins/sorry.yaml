name: sorry
plugintype: hook
hooktype: fail
image: example.org/say:1
entrypoint: {shell: /bin/sh, script: echo "the fail hook"}
