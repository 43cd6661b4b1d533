owner: billing
params: {id: {type: integer}}
concurrency: ${params.id}
alerts: {to: ops, on: [failure, approval, stale]}
assets: {note: first}
defaults: {workdir: /}
tasks:
  read: {script: 'cat "$SIGNALBOX_ASSETS/note"'}
  fails: {needs: read, script: exit 1}
