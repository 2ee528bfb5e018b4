package main

import (
	"testing"

	"kind/pb"
)

func TestOperate(t *testing.T) {
	const grow = `truncate -s 4096 -- '/srv/it'\''s'`
	want := &pb.Value{Json: `{"path":"/srv/it's","size":4096}`}
	for line, expected := range map[string]string{"absent": grow, "512": grow, "4096": "", "8192": "File is larger than the configured size"} {
		response, err := kind{}.Operate(t.Context(), &pb.OperateRequest{Want: want, Found: foundIn(line)})
		got := response.GetError().GetSummary()
		for _, operation := range response.GetOperations() {
			got += operation.GetRun().GetScript()
		}
		if err != nil || got != expected {
			t.Errorf("%s: got %q, %v; expected %q", line, got, err, expected)
		}
	}
}
