import { expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue, Unknown } from "../../values/value.ts";
import { enforcedSettings } from "../claims/enforced-settings.ts";
import type { Change } from "../review/change.ts";
import { findRunEvidence } from "./find-run-evidence.ts";

/** Returns an unchanged instance. */
function declare(kind: string, settings: PlainObject, rest: Partial<Change> = {}): Change {
  const type = `conn3x_${kind}`;
  const { schema } = kinds.get(type)!;
  const after = fromPlain(
    { ssh: { address: "10.0.0.1" }, id: "app", ...(kind !== "file" && { name: "app" }), ...settings },
    schemaType(schema),
  );
  return {
    type,
    before: after,
    after,
    marks: [],
    subject: { address: kind },
    resource: kind,
    predecessors: [],
    decision: noChangeDecision,
    wanted: enforcedSettings(schema, after),
    ...rest,
  };
}

const withAction = (action: Decision["action"]) => ({ decision: { ...noChangeDecision, action } });
const remove = (change: Change): Change => ({
  ...change,
  ...withAction("delete"),
  after: nullValue(change.after.type),
});
const stopped = { running: false };
const disabled = { when: false, skipped: true };
const unit = { name: "app.service", content: "" };

test.each<[string, "skipped" | "checked" | "run", readonly Change[]]>([
  ["a stopped service", "skipped", [declare("service", stopped)]],
  ["a stopped unit", "skipped", [declare("systemd_unit", { ...unit, ...stopped })]],
  ["a masked service", "skipped", [declare("service", { masked: true })]],
  ["an unmasked service", "run", [declare("service", { masked: false })]],
  ["an earlier stop", "skipped", [declare("service", stopped, withAction("update"))]],
  ["a removal that stops the service", "skipped", [remove(declare("service", { running: true }))]],
  ["a later stop", "run", [declare("service", stopped, { ...withAction("update"), resource: "later" })]],
  ["a running service", "run", [declare("service", { running: true })]],
  ["a stop on another host", "run", [declare("service", { ...stopped, ssh: { address: "10.0.0.2" } })]],
  ["a state that was only read", "run", [declare("service", stopped, { wanted: new Set(["name"]) })]],
  ["an unselected stop", "run", [declare("service", stopped, { wanted: undefined })]],
  ["an unknown condition", "run", [declare("service", { ...stopped, when: new Unknown() })]],
  ["tolerated drift", "run", [declare("systemd_unit", { ...unit, ...stopped, drift: { mode: "warn" } })]],
  [
    "a possible start",
    "run",
    [declare("service", stopped), declare("service", { running: true, when: new Unknown() })],
  ],
  ["a removed unit", "checked", [remove(declare("systemd_unit", unit))]],
  ["a disabled unit", "checked", [declare("systemd_unit", { ...unit, ...disabled })]],
  [
    "a disabled unit file",
    "checked",
    [declare("file", { path: "/etc/systemd/system/app.service", ...disabled })],
  ],
  ["a disabled unit without settings", "run", [declare("systemd_unit", { name: null, ...disabled })]],
  ["a unit with a successor", "run", [remove(declare("systemd_unit", unit)), declare("systemd_unit", unit)]],
])("after %s, a restart is %s", (_, expected, steps) => {
  const handler = declare(
    "service_action",
    { action: "restart", revision: new Unknown() },
    { ...withAction("replace"), predecessors: ["service"] },
  );
  const all = [...steps, handler];
  const evidence = findRunEvidence(all, all).get(handler);
  expect(evidence?.obstacle?.isCertain).toBe({ skipped: true, checked: false, run: undefined }[expected]);
});
