on: {all: [orders]}
workdir: /
produces: [revenue]
command: [echo, "${params.window_date}"]
