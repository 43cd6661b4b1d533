# The smallest job: one command, with a parameter.
#   bin/signalbox run examples/hello.yaml
#   bin/signalbox run examples/hello.yaml -p who=Ada

version: 2
name: hello
params:
  who: world

tasks:
  # An argument vector: no shell interprets it, so a parameter can contain any text.
  greet:
    command: [echo, "hello, ${params.who}"]

  # In SQL, a reference is bound as a value, so a parameter cannot inject SQL.
  count:
    needs: [greet]
    sql: |
      SELECT 'hello, ${params.who}' AS greeting, length(${params.who}) AS letters;
