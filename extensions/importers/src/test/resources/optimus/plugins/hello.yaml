name: hello
plugintype: hook
hooktype: pre
image: example.org/say:1
entrypoint: {shell: /bin/sh, script: echo "the pre hook"}
