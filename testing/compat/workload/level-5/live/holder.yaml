# The first attempt holds its slots and resources until it is lost.
params: {directory: {help: The process exits when the recording deletes this.}}
tasks:
  publish:
    workdir: /
    runs-on: holder
    pool: {name: database, weight: 2}
    resources: {licenses: 1}
    retries: 1
    script: test "$SIGNALBOX_ATTEMPT_NUMBER" = 2 || while test -d "$SIGNALBOX_PARAM_directory"; do sleep 1; done
