# armada: an Armada that runs nothing, to try its job status with. Sourced by dev.

do_armada() { run_module fake-armada dev.signalbox.armada.scripted.Main "$@"; } # [PORT]
