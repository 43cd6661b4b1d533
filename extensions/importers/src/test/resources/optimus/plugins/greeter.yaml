name: greeter
plugintype: task
image: example.org/greeter:1
entrypoint:
  shell: /bin/sh
  script: |
    . "$JOB_DIR/in/.env"
    echo "$GREETING from $JOB_NAME of $PROJECT/$NAMESPACE"
    test ! -f "$JOB_DIR/in/words.txt" || cat "$JOB_DIR/in/words.txt"
