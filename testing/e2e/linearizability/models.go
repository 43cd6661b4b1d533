package main

import "github.com/anishathalye/porcupine"

// absent is the value of a key that does not exist.
const absent = "absent"

var models = map[string]porcupine.Model{
	"variable": newModel(absent, stepRegister), // unique values
	"job":      newModel(absent, stepRegister), // active or paused
	"token":    newModel(absent, stepRegister), // valid or revoked
	"run":      newModel(run{state: absent}, stepRun),
}

func newModel[S comparable](initial S, step func(S, operation) (bool, S)) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) { return step(state.(S), input.(operation)) },
		DescribeOperation: func(input, _ any) string {
			op := input.(operation)
			return op.Server + " " + op.Name + " " + op.Value
		},
	}
}

// A read of a register returns the value of the last write.
func stepRegister(value string, op operation) (bool, string) {
	return op.Name != "read" || op.Value == value, op.Value
}

// A run moves forward by itself, so the model has the latest state that a client has seen.
type run struct {
	state     string
	cancelled bool // a cancel may have reached the run
}

// STOPPING is RUNNING with the reason of a cancel as the message.
var progress = map[string]int{
	"QUEUED": 1, "RUNNING": 2, "STOPPING": 3, "SUCCEEDED": 4, "FAILED": 4, "CANCELLED": 4,
}

// atomicSteps splits an acknowledged cancel into its write and its response, both within the call.
// A server that resends the command to a new leader reads the run afterwards, when it may have ended.
func atomicSteps(op operation) []operation {
	if op.Name != "cancel" || op.isOpen() {
		return []operation{op}
	}
	write := op
	write.Name, write.Value = "cancel-write", ""
	return []operation{write, op}
}

// An acknowledged cancel returns the run's state, so it is also a read.
func stepRun(r run, op operation) (bool, run) {
	switch {
	case op.Name == "submit":
		return r.state == absent, run{state: "QUEUED"}
	case op.Name == "cancel-write", op.Name == "cancel" && op.isOpen():
		return true, run{r.state, true}
	case op.Name == "cancel" && progress[op.Value] < progress["STOPPING"]:
		return false, r
	case r.state == absent:
		return op.Value == absent, r
	}
	next := run{op.Value, r.cancelled || op.Name == "cancel"}
	forward := op.Value == r.state || progress[op.Value] > progress[r.state]
	switch op.Value {
	case "STOPPING", "CANCELLED":
		return forward && next.cancelled, next
	case "FAILED": // A stopping run can still succeed, but any other end is CANCELLED.
		return forward && r.state != "STOPPING", next
	}
	return forward, next
}
