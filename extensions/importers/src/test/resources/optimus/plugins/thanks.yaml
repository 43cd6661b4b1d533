name: thanks
plugintype: hook
hooktype: post
image: example.org/say:1
entrypoint: {shell: /bin/sh, script: echo "the post hook"}
