name: bq2bq
plugintype: task
image: example.org/bq2bq:1.2
entrypoint: {shell: /bin/bash, script: python3 /opt/bq2bq/main.py}
defaultconfig:
  - {name: LOAD_METHOD, value: APPEND}
  - {name: SQL_TYPE, value: STANDARD}
