// Command linearizability checks a history that ./dev chaos has recorded, with Porcupine.
//
//	linearizability HISTORY.jsonl
//
// Each line of the file is an operation, and each key is checked on its own. For a key that is not
// linearizable, the command prints the offending operations and writes HISTORY-KEY.html. The exit
// code is 0 only if every key was shown to be linearizable: an empty history and a timeout fail.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const timeoutPerKey = time.Minute

// An operation is one call of a client. Times are nanoseconds since 1970, from a monotonic clock.
type operation struct {
	Key    string // KIND-NAME; the kind selects the model
	Client int
	Server string
	Name   string // "read", or the name of a write
	Value  string // what was read or written
	Call   int64
	Return int64 // 0 if the outcome is unknown
}

func (op operation) isOpen() bool { return op.Return == 0 }

// An open operation may take effect at any time after its call. Taking effect after all others is
// the same as never.
func (op operation) end() int64 {
	if op.isOpen() {
		return math.MaxInt64
	}
	return op.Return
}

func (op operation) String() string {
	clock := func(ns int64) string { return time.Unix(0, ns).UTC().Format("15:04:05.000000") }
	end := "unknown outcome"
	if !op.isOpen() {
		end = clock(op.Return)
	}
	return fmt.Sprintf("%s to %s  %s  %s %s", clock(op.Call), end, op.Server, op.Name, op.Value)
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: linearizability HISTORY.jsonl")
		os.Exit(2)
	}
	if err := checkFile(os.Args[1], timeoutPerKey, os.Stdout); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func checkFile(path string, timeout time.Duration, out io.Writer) error {
	byKey, err := readHistory(path)
	if err != nil {
		return err
	}
	var failed []string
	for key, history := range byKey {
		kind, _, _ := strings.Cut(key, "-")
		model, known := models[kind]
		if !known {
			return fmt.Errorf("no model for the key %q", key)
		}
		switch result, info := porcupine.CheckOperationsVerbose(model, history, timeout); result {
		case porcupine.Unknown:
			return fmt.Errorf("%s was not decided within %s", key, timeout)
		case porcupine.Illegal:
			failed = append(failed, key)
			page := strings.TrimSuffix(path, ".jsonl") + "-" + key + ".html"
			fmt.Fprintf(out, "%s is not linearizable; see %s\n", key, page)
			explain(history, info, out)
			if err := porcupine.VisualizePath(model, info, page); err != nil {
				return err
			}
		}
	}
	if len(failed) > 0 {
		sort.Strings(failed)
		return fmt.Errorf("not linearizable: %s", strings.Join(failed, ", "))
	}
	return nil
}

func readHistory(path string) (map[string][]porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	byKey := map[string][]porcupine.Operation{}
	for {
		var op operation
		if err := decoder.Decode(&op); err == io.EOF {
			break
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if op.end() < op.Call || (op.isOpen() && op.Name == "read") {
			return nil, fmt.Errorf("%s: invalid operation: %s", path, op)
		}
		for _, step := range atomicSteps(op) {
			byKey[op.Key] = append(byKey[op.Key],
				porcupine.Operation{ClientId: op.Client, Input: step, Call: op.Call, Return: op.end()})
		}
	}
	if len(byKey) == 0 {
		return nil, errors.New("the history is empty")
	}
	return byKey, nil
}

// explain prints the operation at which the longest valid order is stuck, and before it the last
// operations of that order that wrote or first read a value.
func explain(history []porcupine.Operation, info porcupine.LinearizationInfo, out io.Writer) {
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	ordered := map[int]bool{}
	var changes []operation
	var previous operation
	for _, i := range longest {
		ordered[i] = true
		op := history[i].Input.(operation)
		if op.Name != "read" || previous.Name != "read" || op.Value != previous.Value {
			changes = append(changes, op)
		}
		previous = op
	}
	var stuck operation
	for i, each := range history {
		if op := each.Input.(operation); !ordered[i] && op.end() < stuck.end() {
			stuck = op
		}
	}
	const recent = 6
	for i, op := range changes {
		// A unique value's own write matters however long ago it was.
		if i >= len(changes)-recent || (op.Name == "set" && op.Value == stuck.Value) {
			fmt.Fprintf(out, "  valid       %s\n", op)
		}
	}
	fmt.Fprintf(out, "  impossible  %s\n", stuck)
}
