import { expect, test } from "vitest";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { findUsedObjects } from "../claims/used-objects.ts";
import type { Change } from "../review/change.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { findStepBelow } from "./unmount-in-place.ts";

const volume = { path: "/srv/data", source: "tmpfs", type: "tmpfs" };

/** Returns the update of a step in the circuit with the given rank. */
function update(kind: string, settings: PlainObject, circuitRank = 0): Change {
  const instance = declareInstance(kind, "x", settings);
  return {
    ...instance,
    before: instance.after,
    subject: { address: kind, host: "web1" },
    decision: { ...noChangeDecision, action: "update" },
    circuitRank,
  };
}

test("a file uses the mount above it, and a unit uses its user", () => {
  const objects = [
    update("mount", volume),
    update("user", { id: "app", name: "app" }),
    update("file", { path: "/srv/data/config" }),
    update("directory", { path: "/srv/database" }),
    update("systemd_unit", { name: "app.service", content: "[Service]\nUser=app\n" }),
  ].map(({ type, after }) => ({ type, object: after }));
  expect(findUsedObjects(objects).map((pair) => pair.map(({ type }) => type))).toEqual([
    ["conn3x_file", "conn3x_mount"],
    ["conn3x_systemd_unit", "conn3x_user"],
  ]);
});

test("only a step in a later circuit forbids an unmount in place", () => {
  const { after } = update("mount", { ...volume, when: false, skipped: true });
  const mount = { ...update("mount", volume, 1), after };
  const files = [0, 2].map((rank) => update("file", { path: "/srv/data/config" }, rank));
  expect(findStepBelow(mount, files)).toBe(files[1]);
});
