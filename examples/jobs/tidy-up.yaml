# Deletes month-old files from a directory of one machine. With dry=true it only lists them.
version: 2
schedule: "0 4 * * SUN"
params:
  directory: {default: /var/tmp/signalbox-examples}
  dry: {type: boolean, default: "false"}
defaults:
  # Both tasks must see the same disk, and only one server has this label.
  runs-on: default-database
  env: {DIRECTORY: "${params.directory}"}
tasks:
  find:
    script: |
      old() { [ ! -d "$DIRECTORY" ] || find "$DIRECTORY" -type f -mtime +30; }
      old
      echo "files=$(old | wc -l)" >>"$SIGNALBOX_VALUES"
  delete:
    needs: find
    if: params.dry != "true" && tasks.find.files > 0
    script: find "$DIRECTORY" -type f -mtime +30 -delete
