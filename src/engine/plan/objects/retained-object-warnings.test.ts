import { expect, test } from "vitest";
import { type Change, type PlanReview, providerSchema } from "../../../core/index.ts";
import { noChangeDecision } from "../../../revision/decide-instance-action.ts";
import { fromPlain, type PlainObject } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { subjectFromAddress } from "../../step-address.ts";
import { describeRetentions } from "./retained-object-warnings.ts";

function change(address: string, action: Change["decision"]["action"], settings: PlainObject = {}) {
  const type = /conn3x_\w+/.exec(address)![0];
  const object = fromPlain(
    { ssh: { address: "10.0.0.1" }, ...settings },
    schemaType(providerSchema.resources.get(type)!),
  );
  const decision = { ...noChangeDecision, action };
  return { type, subject: subjectFromAddress(address), decision, before: object, after: object };
}

/** Returns the details of the warnings about objects that pass from the first to the second address of each pair. */
function warn(pairs: readonly (readonly [string, string])[], ...others: ReturnType<typeof change>[]) {
  const removed = pairs.map(([old]) => change(old, "delete", { revision: "r1" }));
  const verdicts = new Map(removed.map((one, i) => [one, { retention: "shared", retainedBy: pairs[i]![1] }]));
  const changes = [...removed, ...pairs.map(([, now]) => change(now, "create")), ...others];
  return describeRetentions({ verdicts } as unknown as PlanReview, changes).map(({ detail }) => detail);
}

const block = (place: string, from: string, to: string) =>
  `add this block ${place} to keep its state:\n\n  moved {\n    from = ${from}\n    to   = ${to}\n  }`;
const old = 'conn3x_file.web__old["h"]';
const inSite = (call: string) => `module.${call}.conn3x_file.site__conf["h"]`;

test("reports all objects of a renamed host in one warning", () => {
  const found = warn([
    ['conn3x_file.web__a["a.b"]', 'conn3x_file.web__a["www1"]'],
    ['conn3x_package.web__b["a.b/x"]', 'conn3x_package.web__b["www1/x"]'],
  ]);
  expect(found).toEqual([expect.stringContaining(block("to circuit web", 'host["a.b"]', "host.www1"))]);
  expect(found[0]).toContain("The same applies to 1 more.");
});

test("prints one block for a renamed host of two circuits with modules", () => {
  const [base, web] = [
    "module.base__a.conn3x_package.tools__cron",
    "module.web__b.conn3x_package.tools__cron",
  ];
  const pairs = [base, web, "conn3x_package.web__cron"].map(
    (one) => [`${one}["h"]`, `${base}["web1"]`] as const,
  );
  expect(warn(pairs, change(`${web}["web1"]`, "create"))).toEqual([
    expect.stringContaining(block("to each of the circuits base, web", "host.h", "host.web1")),
  ]);
});

test.each([
  ["a renamed step", old, 'conn3x_file.web__new["h"]', block("to circuit web", "step.old", "step.new")],
  ["a renamed module", inSite("web__a"), inSite("web__b"), block("to circuit web", "module.a", "module.b")],
  [
    "a renamed nested module",
    inSite("web__outer.module.role__a"),
    inSite("web__outer.module.role__b"),
    block("to circuit module.web__outer.role", "module.a", "module.b"),
  ],
  [
    "a renamed circuit",
    old,
    'conn3x_file.app__old["h"]',
    block("to circuit app", "circuit.web", "circuit.app"),
  ],
  [
    "a move to another circuit",
    old,
    'conn3x_file.app__new["h"]',
    block("to circuit app", "web / old", "app / new"),
  ],
  ["a move into a module", old, inSite("web__a"), block("to circuit web", "web / old", "web / a / conf")],
  [
    "another key of a module",
    inSite('web__a["x"]'),
    inSite('web__a["y"]'),
    block("to circuit web", 'web / a["x"]', 'web / a["y"]'),
  ],
  [
    "a move out of a deleted module",
    inSite("web__a"),
    old,
    block("outside the circuits", "module.web__a.conn3x_file.site__conf", "conn3x_file.web__old"),
  ],
  [
    "another key of a step",
    old,
    'conn3x_file.web__old["h/k"]',
    block("outside the circuits", old, 'conn3x_file.web__old["h/k"]'),
  ],
])("prints the moved block for %s", (_, from, to, expected) => {
  expect(warn([[from, to]])).toEqual([expect.stringContaining(expected)]);
});

test("moves only the step if the rest of its module stays", () => {
  const rest = change('module.web__a.conn3x_file.site__other["h"]', "none");
  expect(warn([[inSite("web__a"), inSite("web__b")]], rest)[0]).toContain("from = web / a / conf\n");
});

test("suggests no moved block for a step of another kind", () => {
  expect(warn([[old, 'conn3x_line.web__new["h"]']])[0]).not.toContain("moved {");
});

test("names only the handlers that the old step notified", () => {
  const handler = (name: string, revision: string) =>
    change(`conn3x_service_action.web__${name}["h"]`, "replace", { triggers: [revision] });
  const [found] = warn(
    [[old, 'conn3x_file.web__new["h"]']],
    handler("restart", "r1"),
    handler("other", "r2"),
  );
  expect(found).toContain("to avoid running web / restart:");
});

test("warns about a renamed handler, but not about another one", () => {
  const replace = (run: string) =>
    warn(
      [],
      change('conn3x_command_action.web__a["h"]', "delete", { run: "make" }),
      change('conn3x_command_action.web__b["h"]', "create", { run }),
    );
  expect(replace("make")).toEqual([expect.stringContaining("to avoid running web / b:")]);
  expect(replace("make install")).toEqual([]);
});

test.each([
  ['conn3x_file.web__a["h/1"]', 0],
  ['conn3x_file.web__b["h/1"]', 1],
])("warns if an update leaves its object to %s only if that is another step", (retainedBy, count) => {
  const moved = change('conn3x_file.web__a["h/0"]', "update");
  const verdicts = new Map([[moved, { retainedBy }]]);
  expect(describeRetentions({ verdicts } as unknown as PlanReview, [moved])).toHaveLength(count);
});
