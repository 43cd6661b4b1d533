# no directory
tasks:
  make: {script: 'mkdir out; seq 3 >out/orders.csv; echo old >note', artifacts: [out, note]}
  edit: {needs: make, script: 'echo new >note; echo 7 >n; echo file=n >>$SIGNALBOX_VALUES', artifacts: note}
  each: {needs: make, for-each: [x, y], script: 'echo $SIGNALBOX_EACH >name', artifacts: name}
  use: {needs: [edit, each], artifacts-from: [make, edit, each.y], command: [cat, note, name, "${tasks.edit.file}"]}
  fails: {script: 'echo kept >report; exit 1', artifacts: report}
