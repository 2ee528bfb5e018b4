/** The sample group uses the format of the files in /var/lib/dpkg/alternatives. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toReadRequest, withDefaults } from "../../framework/hook-requests.ts";
import { soleOwnership } from "../../framework/ownership.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { alternativesKind as kind } from "./alternatives.ts";

const name = "editor";
const hostOutput = encodeResponse(
  { group: ["manual", "/usr/bin/editor", "", "/bin/nano", "40", "/usr/bin/vim", "30", ""], linked: "" },
  { "program update-alternatives": "", targets: "/bin/nano" },
);
const { read, observe } = withHostOutput(kind, hostOutput);

test.each<[PlainObject, PlainObject]>([
  [{ path: "/bin/nano" }, { path: "/bin/nano", priority: null, followers: null }],
  [
    { path: "/usr/bin/vim", priority: 5 },
    { path: "/bin/nano", priority: 30 },
  ],
])("reads %j as %j", (settings, observed) => {
  expect(observe({ name, ...settings })).toMatchObject(observed);
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ path: "/bin/nano" }, []],
  [{ path: "/usr/bin/vim" }, [scriptContaining(": && update-alternatives --set editor /usr/bin/vim")]],
  [
    { path: "/bin/ed", link: "/usr/bin/editor" },
    [scriptContaining("--install /usr/bin/editor editor /bin/ed 50")],
  ],
  [{ path: "/bin/ed" }, [{ do: "refuse", code: "unknown-alternative" }]],
])("returns the expected operations for %j", (settings, operations) => {
  expect(buildApplyOperations(kind, read({ name, ...settings }))).toMatchObject(operations);
});

test("sets the priority of the selected program if the path is externally managed", () => {
  const { object: desired, found } = read({ name, priority: 60, drift: { ignore: ["path"] } });
  expect(buildApplyOperations(kind, { object: desired, found, prior: desired })).toMatchObject([
    scriptContaining("editor /bin/nano 60"),
  ]);
});

const registered = { created: [["alternatives:editor", "candidate:/bin/nano"]], kept: [] };

test("unregisters the program on deletion only if the step registered it", () => {
  const { object: prior, found } = read({ name, path: "/bin/nano", link: "/usr/bin/editor" });
  expect(buildDeleteOperations(kind, { prior, found, ownership: registered })).toMatchObject([
    scriptContaining("--remove editor /bin/nano"),
  ]);
  expect(buildDeleteOperations(kind, { prior, found, ownership: soleOwnership })).toMatchObject([
    { script: { text: expect.stringMatching(/--auto editor$/) } },
  ]);
});

test("states the priority of a program that stays registered after the deletion", () => {
  const { object: prior, found } = read({ name, path: "/bin/nano", link: "/usr/bin/editor" });
  const facts = found.state === "present" && found.facts;
  expect(
    kind.removal!.describe!({ prior: withDefaults(kind, prior), facts, ownership: soleOwnership }),
  ).toEqual(["keeps /bin/nano registered with priority 40"]);
  expect(kind.removal!.describe!({ prior: withDefaults(kind, prior), facts, ownership: registered })).toEqual(
    [],
  );
});

test.each([
  [false, [{ code: "alternatives-link-in-use" }]],
  [true, []],
])("lets a renamed group keep its link only if the step registered the old one: %s", (created, errors) => {
  const output = encodeResponse(
    { owner: name, owner_group: ["manual", "/usr/bin/editor", "", "/bin/nano", "40", ""] },
    { "program update-alternatives": "" },
  );
  const { object: planned, found } = withHostOutput(kind, output).read({
    name: "new",
    path: "/bin/nano",
    link: "/usr/bin/editor",
  });
  const context = { prior: { ...planned, name }, ownership: created ? registered : soleOwnership };
  const run = { removals: { named: new Set<string>() }, hasOtherChanges: false };
  expect(checkStep(kind, { object: planned, found, context: { ...context, ...run } })).toMatchObject(errors);
});

test("reports automatic mode as drift of a selection that Conn3x made", () => {
  const automatic = withHostOutput(
    kind,
    encodeResponse(
      { group: ["auto", "/usr/bin/editor", "", "/bin/nano", "40", ""], linked: "" },
      { "program update-alternatives": "", targets: "/bin/nano" },
    ),
  );
  const { object: prior, found } = automatic.read({ name, path: "/bin/nano" });
  const facts = found.state === "present" && found.facts;
  expect(
    [true, false].map((wasCreated) =>
      kind.read.exists!({ ...toReadRequest(kind, prior, facts), wasCreated }),
    ),
  ).toEqual([true, false]);
  expect(observeObject(kind, prior, facts)).toMatchObject({ path: "(automatic mode)" });
});
