import { expect, test } from "vitest";
import { pathKey } from "../../model/key.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { findUsedObjects } from "../claims/used-objects.ts";
import type { Change } from "../review/change.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { findHiddenSteps } from "./hidden-steps.ts";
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
    wanted: new Set(Object.keys(settings)),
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

test.each<[string, PlainObject, number, number]>([
  ["file", { path: "/srv/data/config" }, 0, 1],
  ["file", { path: "/srv/data/config" }, 2, 0],
  ["directory", { path: "/srv/data", mode: "0770" }, 0, 1],
  ["directory", { path: "/srv/data" }, 0, 0],
])("a new mount in circuit 1 and the %s %j in circuit %i give %i warnings", (kind, settings, rank, count) => {
  const mount = update("mount", volume, 1);
  const decision = { ...mount.decision, covers: [pathKey(volume.path)] };
  expect(findHiddenSteps([update(kind, settings, rank), { ...mount, decision }])).toHaveLength(count);
});
