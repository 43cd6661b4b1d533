package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// write saves a history of operations "CALL RETURN NAME VALUE", which are separated by commas.
func write(t *testing.T, key, operations string) string {
	var lines []byte
	for _, text := range strings.FieldsFunc(operations, func(r rune) bool { return r == ',' }) {
		op := operation{Key: key, Server: "m1"}
		if _, err := fmt.Sscan(text, &op.Call, &op.Return, &op.Name, &op.Value); err != nil {
			t.Fatal(err)
		}
		line, _ := json.Marshal(op)
		lines = append(append(lines, line...), '\n')
	}
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, lines, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestModels(t *testing.T) {
	const submitted = "1 2 submit QUEUED, "
	for _, c := range []struct {
		name, kind string
		valid      bool
		operations string
	}{
		{"concurrent reads see either value", "variable", true, "1 2 set a, 3 9 set b, 4 5 read a, 6 7 read b"},
		{"old read", "variable", false, "1 2 set a, 3 4 set b, 5 6 read a"},
		{"lost write", "variable", false, "1 2 set a, 3 4 read absent"},
		{"read after a delete", "variable", false, "1 2 set a, 3 4 delete absent, 5 6 read a"},
		{"write applied twice", "variable", false, "1 9 set a, 2 3 read a, 4 5 set b, 10 11 read a"},
		{"open write applied late", "variable", true, "1 0 set a, 2 3 set b, 4 5 read b, 6 7 read a"},
		{"open write never applied", "variable", true, "1 0 set a, 2 3 read absent"},
		{"open write applied twice", "variable", false, "1 0 set a, 2 3 read a, 4 5 set b, 6 7 read a"},
		{"open write read before its call", "variable", false, "1 2 read a, 3 0 set a"},
		{"pause shows", "job", true, "1 2 apply active, 3 4 pause paused, 5 6 read paused"},
		{"pause is undone", "job", false, "1 2 resume active, 3 4 pause paused, 5 6 read active"},
		{"revocation shows", "token", true, "1 2 create valid, 3 6 revoke revoked, 4 5 read valid, 7 8 read revoked"},
		{"revoked token is accepted", "token", false, "1 2 create valid, 3 4 revoke revoked, 5 6 read valid"},
		{"new token is unknown", "token", false, "1 2 create valid, 3 4 read absent"},
		{"run moves forward", "run", true, submitted + "3 4 read QUEUED, 5 8 read RUNNING, 6 7 read FAILED"},
		{"run moves back", "run", false, submitted + "3 4 read RUNNING, 5 6 read QUEUED"},
		{"run is unknown", "run", false, submitted + "3 4 read absent"},
		{"end changes", "run", false, submitted + "3 4 read FAILED, 5 6 read SUCCEEDED"},
		{"cancel takes time", "run", true, submitted + "3 4 cancel STOPPING, 5 6 read STOPPING, 7 8 read CANCELLED"},
		{"resent cancel returns a later state", "run", true, submitted + "3 8 cancel CANCELLED, 4 5 read STOPPING"},
		{"stopping before the cancel", "run", false, submitted + "3 4 read STOPPING, 5 6 cancel CANCELLED"},
		{"stopping after the end", "run", false, submitted + "3 4 cancel CANCELLED, 5 6 read STOPPING"},
		{"cancel returns an old state", "run", false, submitted + "3 0 cancel ?, 4 5 read CANCELLED, 6 7 cancel STOPPING"},
		{"cancel after the end", "run", true, submitted + "3 4 cancel SUCCEEDED, 5 6 read SUCCEEDED"},
		{"cancel does not show", "run", false, submitted + "3 4 cancel CANCELLED, 5 6 read QUEUED"},
		{"cancel is forgotten", "run", false, submitted + "3 4 cancel STOPPING, 5 6 read RUNNING"},
		{"cancel is ignored", "run", false, submitted + "3 4 cancel RUNNING"},
		{"cancel comes too late", "run", true, submitted + "3 4 cancel STOPPING, 5 6 read SUCCEEDED"},
		{"cancelled run fails", "run", false, submitted + "3 4 cancel STOPPING, 5 6 read FAILED"},
		{"cancelled by nobody", "run", false, submitted + "3 4 read CANCELLED, 5 0 cancel ?"},
		{"open cancel applied", "run", true, submitted + "3 0 cancel ?, 4 5 read CANCELLED"},
		{"open cancel not applied", "run", true, submitted + "3 0 cancel ?, 4 5 read SUCCEEDED"},
	} {
		err := checkFile(write(t, c.kind+"-1", c.operations), time.Minute, io.Discard)
		if c.valid && err != nil || !c.valid && fmt.Sprint(err) != "not linearizable: "+c.kind+"-1" {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}

func TestViolationIsExplainedAndDrawn(t *testing.T) {
	path := write(t, "variable-1", "1 2 set a, 3 4 set b, 5 6 read a, 7 8 read b")
	var out strings.Builder
	_ = checkFile(path, time.Minute, &out)
	if _, last, _ := strings.Cut(out.String(), "set b\n  impossible"); !strings.HasSuffix(last, "read a\n") {
		t.Error(out.String())
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(path), "history-variable-1.html")); err != nil {
		t.Error(err)
	}
}

func TestUncheckedHistoriesFail(t *testing.T) {
	hard := "2 3 read never"
	for i := 0; i < 60; i++ {
		hard += fmt.Sprintf(", 1 0 set %d", i)
	}
	for want, path := range map[string]string{
		"is empty":          write(t, "variable-1", ""),
		"no model":          write(t, "queue-1", "1 2 set a"),
		"invalid operation": write(t, "variable-1", "1 0 read a"),
		"was not decided":   write(t, "variable-1", hard),
	} {
		if err := checkFile(path, 10*time.Millisecond, io.Discard); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
