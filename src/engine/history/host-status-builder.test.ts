/** Derives the state of one host from sequences of runs. */
import { expect, test } from "vitest";
import { toRecordedCheck } from "./check-summary.ts";
import { HostStatusBuilder } from "./host-status-builder.ts";
import type { ChangeResult, RunSummary } from "./run-record.ts";

/** Each run has the form `OPERATION[:SCOPE] STEP=RESULT…`, and the oldest comes first. */
function deriveStatus(runs: readonly string[], configured = ["web1"]) {
  const builder = new HostStatusBuilder(configured);
  const hosts = ["web1"];
  for (const run of runs.toReversed()) {
    const [command, ...results] = run.split(" ");
    const [operation, scope = ""] = command!.split(":");
    const changes = results
      .map((text) => text.split("="))
      .map(([step, result]) => ({ step: step!, result: result as ChangeResult, action: "", hosts }));
    const summary = { id: run, started: "", operation } as RunSummary;
    if (operation === "apply" || operation === "destroy") builder.addApply(summary, changes);
    else builder.addCheck(summary, { changes, coverage: { hosts, scope, isSurvey: operation === "survey" } });
  }
  return builder
    .build()
    .hosts.map(({ state, problems }) => [state, ...problems.map(({ step }) => step)].join(" "));
}

test.each([
  [[], "unknown"],
  [["survey web/(unmanaged)=drifted", "apply a=succeeded", "drift"], "drifted web/(unmanaged)"],
  [["survey web/(unmanaged)=drifted", "survey web=unreachable", "drift"], "drifted web/(unmanaged)"],
  [["survey web/(unmanaged)=drifted", "survey:step,a"], "ok"],
  [["apply a=skipped b=failed"], "failed b"],
  [["apply a=succeeded b=unknown"], "pending b"],
  [["apply a=failed", "apply a=succeeded b=ignored"], "ok"],
  [["apply a=failed", "drift"], "ok a"],
  [["apply a=failed", "drift:b"], "failed a"],
  [["drift a=drifted b=drifted", "apply a=succeeded"], "drifted b"],
  [["apply a=succeeded", "drift a=drifted"], "drifted a"],
  [["drift a=drifted", "drift:b"], "drifted a"],
  [["drift a=drifted", "drift:a a=drifted"], "drifted a"],
  [["drift:a a=drifted", "drift:a"], "ok"],
  [["drift:a a=drifted", "drift"], "ok"],
  [["drift web=unreachable", "apply a=succeeded"], "ok"],
  [["drift a=drifted", "destroy a=succeeded"], "destroyed"],
  [["drift a=<forged>"], "failed a"],
])("reports a host after %j as %s", (runs, expected) => {
  expect(deriveStatus(runs)).toEqual([expected]);
});

test("lists a host whose apply failed before the other hosts without drift", () => {
  const builder = new HostStatusBuilder(undefined);
  const run = { id: "", started: "", operation: "apply" } as RunSummary;
  builder.addCheck(run, { changes: [], coverage: { hosts: ["web1", "web2"], scope: "" } });
  builder.addApply(run, [{ step: "a", result: "failed", action: "update", hosts: ["web2"] }]);
  expect(builder.build().hosts.map(({ name }) => name)).toEqual(["web2", "web1"]);
});

test.each([
  ["2020-01-01T00:00:00Z", ["unknown", "ok"]],
  ["2999-01-01T00:00:00Z", ["pending", "pending"]],
])("reports the hosts of a freeze until %s as %j", (until, expected) => {
  const builder = new HostStatusBuilder(undefined);
  const step = "(freeze)";
  builder.addFreeze([
    { step, action: "freeze", result: "succeeded", hosts: ["a"], freeze: { until, reason: "" } },
  ]);
  const findings = [{ state: "pending", circuit: "web", step, reason: "", until, hosts: ["b"] }] as const;
  builder.addCheck(
    { id: "", started: "" },
    toRecordedCheck({ circuits: findings, findings, errors: [] }, {}),
  );
  expect(builder.build().hosts.map(({ state }) => state)).toEqual(expected);
});

test("reports a removed host only if the latest apply did not finish it", () => {
  expect(deriveStatus(["apply a=failed"], [])).toEqual(["failed a"]);
  expect(deriveStatus(["apply a=failed", "apply a=succeeded"], [])).toEqual([]);
  expect(deriveStatus(["apply a=failed", "apply"], [])).toEqual([]);
  expect(deriveStatus(["drift a=drifted"], [])).toEqual([]);
});
