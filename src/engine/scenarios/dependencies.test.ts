/**
 * Tests the dependency changes that the real provider passes to a kind (rules X4, X5). When a dependency is replaced, one
 * test kind plans an update and the other a replacement.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createProvider } from "../../core/create-provider.ts";
import { scriptedSession } from "../../core/testing/session.ts";
import { defineStep } from "../../resources/framework/define-step.ts";
import { emptyQuery } from "../../resources/framework/fact-query.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { ChangeAction } from "../../revision/plan-decision.ts";
import { formatPath } from "../../values/path.ts";
import { string } from "../../values/schema/schema.ts";
import { startRun } from "../embedded/run.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";

/** A log of the changes that the kinds received, as `PHASE KIND NAME: …`. */
let reported: string[];
let folder: string;
beforeEach(() => {
  reported = [];
  folder = mkdtempSync(join(tmpdir(), "conn3x-dependencies-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const describe = { description: "" };

const formatChangeContext = ({ changes, dependencies }: ChangeContext): string =>
  [
    ...changes.map(
      ({ path, before, after, unknown }) =>
        `${formatPath(path)} ${String(before)} → ${unknown ? "?" : String(after)}`,
    ),
    ...dependencies.map(({ address, action }) => `${address} ${action}`),
  ].join("; ");

/** Creates a test kind that plans the given action when one of its dependencies is replaced. */
const createKind = (name: string, onReplaced: ChangeAction): StepKind => ({
  ...defineStep({
    name,
    description: "For tests.",
    settings: {
      name: string({ ...describe, required: true, identity: true }),
      of: string({ ...describe, optional: true }),
      out: string({ ...describe, computed: true }),
    },
    occupies: { id: { from: ["name"], format: ({ settings }) => settings.name } },
    read: { query: emptyQuery, values: () => ({}) },
    plan: {
      modify: ({ diff }) => {
        if (diff.hasChange("of")) diff.setNewComputed("out");
      },
      decide: ({ lastApplied: old, planned: now, changes, dependencies }) => {
        reported.push(`decide ${name} ${now.name}: ${formatChangeContext({ changes, dependencies })}`);
        if (dependencies.some(({ action }) => action === "replace")) return onReplaced;
        return changes.length > 0 || old.name !== now.name ? "update" : "none";
      },
    },
    apply: ({ desired: want, prior, changing }) => {
      if (prior !== undefined && changing !== undefined)
        reported.push(`update ${name} ${want.name}: ${formatChangeContext(changing)}`);
      return [];
    },
    execution: {
      result: ({ settings: want }) => ({
        attributes: { out: `out of ${want.of ?? "nothing"}` },
        changed: true,
      }),
    },
  }),
  type: `test_${name}`,
});

const kinds = new Map<string, Kind>(
  [createKind("follows", "update"), createKind("rebuilds", "replace")].map((kind) => [kind.type, kind]),
);

async function run(text: string, modules: Readonly<Record<string, string>> = {}, applies = true) {
  reported.length = 0;
  const session = scriptedSession();
  const provider = createProvider({
    kinds,
    sessions: { session: () => session, close: async () => undefined },
  });
  const startedRun = await startRun({
    configuration: parseTestConfiguration(text, modules),
    provider,
    variables: [],
    statePath: join(folder, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 1,
  });
  expect(startedRun.diagnostics).toEqual([]);
  if (applies) expect((await startedRun.apply()).diagnostics).toEqual([]);
  await startedRun.close();
  return Object.fromEntries(startedRun.plan!.changes.map(({ address, decision }) => [address, decision]));
}

const ssh = 'ssh = {\n address = "192.0.2.1"\n }';
const resourceBlock = (type: string, id: string, body: string): string =>
  `resource "test_${type}" "${id}" {\n ${body}\n ${ssh}\n}\n`;

const buildConfiguration = (name: string, value = "x"): string => `
variable "prefix" { default = "p" }
locals {
  direct = test_follows.base.name
  looked = "\${var.prefix}-\${local.direct}"
}
${resourceBlock("follows", "base", `name = "${name}"\n of = "${value}"`)}
${resourceBlock("follows", "through", 'name = "through"\n of = module.inner.looked == "" ? "" : "same"')}
${resourceBlock("rebuilds", "built", 'name = "built"\n of = local.looked == "" ? "" : "same"')}
${resourceBlock("follows", "far", 'name = "far"\n of = test_rebuilds.built.name')}
${resourceBlock("follows", "apart", 'name = "apart"\n depends_on = [test_follows.base]')}
module "inner" {
  source = "./inner"
  given  = local.looked
}
`;
const inner = {
  "./inner": `
variable "given" {}
locals { again = var.given }
output "looked" { value = local.again }
${resourceBlock("follows", "inside", 'name = "inside"\n of = var.given == "" ? "" : "same"')}
`,
};

test("X2, X4: a replaced dependency is an update for one kind and a replacement for another", async () => {
  await run(buildConfiguration("one"), inner);
  const decisions = await run(buildConfiguration("two"), inner);
  const base = { address: "test_follows.base", action: "replace" };
  const because = [{ kind: "dependency_replaced", dependencies: ["test_follows.base"] }];
  expect(decisions).toMatchObject({
    "test_follows.base": { action: "replace", reasons: [{ kind: "identity" }] },
    // These dependencies pass through a module's variables, locals and outputs.
    "test_follows.through": { action: "update", reasons: because, dependencies: [base] },
    "module.inner.test_follows.inside": { action: "update", reasons: because, dependencies: [base] },
    // This dependency passes through locals. The next resource receives only its direct dependency.
    "test_rebuilds.built": { action: "replace", reasons: because, dependencies: [base] },
    "test_follows.far": {
      action: "update",
      reasons: [{ kind: "dependency_replaced", dependencies: ["test_rebuilds.built"] }],
    },
    // `depends_on` only affects ordering and is not reported as a dependency.
    "test_follows.apart": { action: "none", reasons: [] },
  });
  expect(reported).toContain("decide follows through: test_follows.base replace");
  expect(reported).toContain("decide rebuilds built: test_follows.base replace");
  expect(reported).toContain("decide follows far: test_rebuilds.built replace");
  // The kind receives the dependency changes again during the apply.
  expect(reported).toContain("update follows through: test_follows.base replace");
  expect(reported.filter((line) => line.includes("apart"))).toEqual(["decide follows apart: "]);
  // The next plan has no changes.
  expect(await run(buildConfiguration("two"), inner)).toMatchObject({
    "test_follows.through": { action: "none" },
    "test_rebuilds.built": { action: "none" },
  });
});

test("X4: sorts dependencies by address and removes duplicates", async () => {
  const text = (version: string) =>
    `${["c", "a", "b"].map((id) => resourceBlock("follows", id, `name = "${id}${version}"`)).join("")}${resourceBlock(
      "follows",
      "user",
      `name = "user"\n of = join("", [for n in [test_follows.b.name, test_follows.c.name, test_follows.a.name, test_follows.b.id] : ""])`,
    )}`;
  await run(text("1"));
  const decisions = await run(text("2"));
  const sorted = ["test_follows.a", "test_follows.b", "test_follows.c"];
  expect(decisions["test_follows.user"]!.dependencies?.map(({ address }) => address)).toEqual(sorted);
  expect(reported).toContain(
    `decide follows user: ${sorted.map((address) => `${address} replace`).join("; ")}`,
  );
});

const values = (value: string, more: string): string =>
  `${resourceBlock("follows", "base", `name = "base"\n of = "${value}"`)}
${resourceBlock("follows", "user", `name = "user"\n of = substr(test_follows.base.out, 0, ${more})`)}`;

test("X5: passes the final value of an unknown setting to the apply, even if it is unchanged", async () => {
  await run(values("one", "100"));
  await run(values("two", "100"));
  const base = "test_follows.base update";
  expect(reported).toEqual(
    expect.arrayContaining([
      "decide follows base: of one → two",
      "update follows base: of one → two",
      `decide follows user: of out of one → ?; ${base}`,
      `update follows user: of out of one → out of two; ${base}`,
    ]),
  );
  await run(values("two", "6"));
  await run(values("three", "6"));
  // The unknown value resolves to the old value, so no update is needed.
  expect(reported).toContain(`decide follows user: of out of → ?; ${base}`);
  expect(reported.filter((line) => line.startsWith("update follows user"))).toEqual([]);
  const both = (value: string, name: string): string =>
    `${values(value, "6")}`.replace('name = "user"', `name = "user"\n when = ${name}`);
  await run(both("three", "null"));
  await run(both("four", "true"));
  expect(reported).toContain(`update follows user: when null → true; of out of → out of; ${base}`);
});
