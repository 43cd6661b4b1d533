# Runs a script on the host and in a container. Requires a Docker daemon on the server's machine.
version: 2
name: container
tasks:
  here:
    script: head -2 /etc/os-release
  there:
    needs: here
    container: {image: "alpine:3.22", network: none}
    resources: {memory: 64MiB}
    script: head -2 /etc/os-release
