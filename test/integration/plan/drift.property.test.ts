/** Tests that `drift` and `plan` agree with each other and with a model of which settings Conn3x manages. */
import { chmodSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findDriftedInstances } from "../../../src/cli/render/drift.ts";
import { type Plan, planHasChanges } from "../../../src/engine/index.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const objects = {
  text: { kind: "file", body: 'content = "a\\n"' },
  copy: { kind: "file", body: 'source = "ROOT/source"' },
  directory: { kind: "directory", body: "" },
  link: { kind: "link", body: 'target = "source"' },
} as const;

const owners = {
  ours: "",
  ignored: 'drift {\nignore = ["mode"]\n}',
  lifecycle: "lifecycle {\nignore_changes = [mode]\n}",
  both: 'lifecycle {\nignore_changes = [mode]\n}\ndrift {\nignore = ["owner"]\n}',
  all: "lifecycle {\nignore_changes = all\n}",
  warned: 'drift {\nmode = "warn"\n}',
  disabled: 'drift {\nmode = "disabled"\n}',
};

const withoutMode: readonly string[] = ["ignored", "lifecycle", "both", "all"];

const keyOf = <T extends object>(table: T) => fc.constantFrom(...(Object.keys(table) as (keyof T)[]));

const driftCase = fc
  .record({
    object: keyOf(objects),
    mode: fc.constantFrom("", "mode = null", 'mode = "0755"', 'mode = format("0%d", 755)'),
    owner: fc.oneof(fc.constant("ours" as const), { arbitrary: keyOf(owners), weight: 3 }),
    deed: fc.constantFrom("nothing", "chmod", "chmod", "edit", "remove"),
  })
  .filter(({ object, deed }) => !(object === "directory" && deed === "edit"))
  .filter(
    ({ object, mode, owner, deed }) =>
      object !== "link" || (!owners[owner].match(/ignore.*mode/) && mode === "" && deed !== "chmod"),
  );

type DriftCase = typeof driftCase extends fc.Arbitrary<infer T> ? T : never;

function isDrift({ object, mode, owner, deed }: DriftCase): boolean {
  if (deed === "nothing" || owner === "disabled") return false;
  // The hash of a copied file is a computed attribute, and computed attributes are never ignored.
  if (deed === "edit") return owner !== "all" || object === "copy";
  return deed === "remove" || (mode.includes("755") && !withoutMode.includes(owner));
}

const isReverted = (one: DriftCase): boolean =>
  isDrift(one) && (one.owner !== "warned" || one.deed === "remove");

function changeManually({ object, deed }: DriftCase, path: string): void {
  if (deed === "chmod") chmodSync(path, 0o711);
  if (deed === "remove" || (deed === "edit" && object === "link")) rmSync(path, { recursive: true });
  if (deed === "edit" && object === "link") symlinkSync("other", path);
  else if (deed === "edit") writeFileSync(path, "by hand\n");
}

const listDriftedSteps = ({ changes }: Plan) =>
  findDriftedInstances(changes)
    .map(({ change }) => change.member)
    .sort();
const listChangedSteps = ({ changes }: Plan) =>
  changes.flatMap(({ member, decision }) => (decision.action === "none" ? [] : [member])).sort();

test("drift and plan match the model for any settings and manual changes, including after a refresh and an apply", {
  timeout: 300_000,
}, async () => {
  const property = fc.asyncProperty(
    fc.array(driftCase, { minLength: 12, maxLength: 24, size: "max" }),
    async (all) => {
      const circuit = createLocalCircuit();
      const stepsMatching = (test: (one: DriftCase) => boolean) =>
        all.flatMap((one, i) => (test(one) ? [`s${i}`] : [])).sort();
      const steps = all
        .map(({ object, mode, owner }, i) =>
          step(
            `s${i}`,
            objects[object].kind,
            [`path = "ROOT/s${i}"`, objects[object].body, mode],
            owners[owner],
          ),
        )
        .join("");
      writeFileSync(circuit.path("source"), "b\n");
      expect((await circuit.apply(steps)).outcome.failed).toEqual([]);
      for (const [i, one] of all.entries()) changeManually(one, circuit.path(`s${i}`));

      expect(listDriftedSteps(await circuit.drift(steps))).toEqual(stepsMatching(isDrift));
      expect(listDriftedSteps(await circuit.plan(steps, "refresh-only"))).toEqual(stepsMatching(isDrift));
      expect(listChangedSteps(await circuit.plan(steps))).toEqual(stepsMatching(isReverted));

      await circuit.apply(steps, "refresh-only");
      expect(listDriftedSteps(await circuit.drift(steps))).toEqual(stepsMatching(isDrift));
      expect(listChangedSteps(await circuit.plan(steps))).toEqual(stepsMatching(isReverted));

      await circuit.apply(steps);
      expect(listDriftedSteps(await circuit.drift(steps))).toEqual(
        stepsMatching((one) => isDrift(one) && !isReverted(one)),
      );
      expect(listChangedSteps(await circuit.plan(steps))).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: 4, seed: 15, endOnFailure: true });
});

const note = (content: string) => step("note", "file", ['path = "ROOT/note"', `content = "${content}"`]);

test("reports no drift for a configuration edit, or for a manual change that matches the new configuration", async () => {
  const circuit = createLocalCircuit();
  await circuit.apply(note("a"));
  expect(listDriftedSteps(await circuit.drift(note("b")))).toEqual([]);
  writeFileSync(circuit.path("note"), "b");
  expect(listDriftedSteps(await circuit.drift(note("a")))).toEqual(["note"]);
  expect(listDriftedSteps(await circuit.drift(note("b")))).toEqual([]);
});

test("a refresh-only plan explains changes that are not drift (hashicorp/terraform#35117)", async () => {
  const circuit = createLocalCircuit();
  await circuit.apply(note("a"));
  chmodSync(circuit.path("note"), 0o711);
  expect(planHasChanges(await circuit.plan(note("a"), "refresh-only"))).toBe(true);
  expect(await circuit.shown(note("a"), "refresh-only")).toMatch(
    /No drift.*\nValues that Conn3x does not manage have changed/,
  );
});

test.each([
  ["[mode]", "", []],
  ["[mode]", "drift {\nignore = null\n}", []],
  ["[mode]", 'drift {\nignore = toset(["owner"])\n}', []],
  // `all` also ignores the drift block, so the provider never receives it.
  ["all", "", ["f"]],
])(
  "after adding ignore_changes = %s %j, drift and plan both report %j for a chmod",
  async (ignored, more, expected) => {
    const circuit = createLocalCircuit();
    const file = (rest: string) =>
      step("f", "file", ['path = "ROOT/f"', 'content = "a"', 'mode = "0644"'], rest);
    const steps = file(`lifecycle {\nignore_changes = ${ignored}\n}\n${more}`);
    await circuit.apply(file(""));
    await circuit.apply(steps);
    chmodSync(circuit.path("f"), 0o600);
    expect(listDriftedSteps(await circuit.drift(steps))).toEqual(expected);
    expect(listChangedSteps(await circuit.plan(steps))).toEqual(expected);
  },
);

test("drift reports steps that are missing from the state, except skipped steps, commands and moved steps", async () => {
  const circuit = createLocalCircuit();
  await circuit.apply(note("a"));
  const steps = [
    step("new", "directory", ['path = "ROOT/new"']),
    step("off", "directory", ['path = "ROOT/off"'], "when = false"),
    step("say", "command", ['run = "true"']),
    note("a").replace('"note"', '"memo"'),
    "moved {\nfrom = step.note\nto = step.memo\n}\n",
  ];
  expect(listDriftedSteps(await circuit.drift(steps.join("")))).toEqual(["new"]);
});
