# record-data writes the asset, which is too large for the log.
assets: large.txt
workdir: /
script: cksum <"$SIGNALBOX_ASSETS/large.txt"
