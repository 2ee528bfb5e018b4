/**
 * Plans, drift reports and errors describe drift in the host's terms, and never print the internal attribute that
 * tracks it.
 */
import { describe, expect, test } from "vitest";
import { verifyObject } from "../../../core/apply/verify-object.ts";
import { maskOutput } from "../../../diagnostics/program-output.ts";
import { createRedactor } from "../../../diagnostics/redactor.ts";
import type { PlannedChange } from "../../../engine/index.ts";
import { describeDifferences } from "../../../resources/framework/describe-differences.ts";
import { excerpt } from "../../../resources/framework/drift-descriptions.ts";
import type { StepKind } from "../../../resources/framework/kind.ts";
import { kinds } from "../../../resources/index.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import { withMark } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { fromPlain, type Plain } from "../../../values/plain-data.ts";
import { type AttributeSchema, isConfigurable } from "../../../values/schema/schema.ts";
import { boolValue, stringValue, type Value } from "../../../values/value.ts";
import { createDriftListing } from "../drift.ts";
import { lineText } from "../plan-line.ts";
import { change, object } from "../testing/plan-builders.ts";
import { createPlanListing, type InstanceDisplayDetails } from "./row-grouping.ts";

/**
 * The attributes whose names match a real property of the host. Every other computed or boolean attribute needs a
 * `read.differences` hook.
 */
const hostProperties: Readonly<Record<string, readonly string[]>> = {
  container: ["running"],
  container_network: ["internal"],
  cron: ["enabled"],
  git: ["branch", "commit"],
  locale: ["default"],
  mount: ["mounted"],
  mysql_grant: ["grant_option"],
  mysql_user: ["locked", "require_tls"],
  package: ["hold"],
  postgresql_grant: ["grant_option"],
  postgresql_role: [
    "login",
    "superuser",
    "create_database",
    "create_role",
    "replication",
    "bypass_rls",
    "inherit",
  ],
  repository: ["enabled"],
  selinux: ["enabled"],
  service: ["running", "enabled", "masked"],
  snap: ["hold"],
  swap: ["active"],
  systemd_unit: ["enabled", "running"],
  timer: ["enabled"],
  user: ["locked"],
};

/** The attributes of these kinds are the facts that the user queries. */
const factKinds = ["facts", "custom_facts"];

const internalAttributes = [...kinds.values()].flatMap((kind) =>
  kind.role !== "step" || factKinds.includes(kind.name)
    ? []
    : Object.entries(kind.schema.attributes)
        .filter(
          ([, one]) => one.observed && !one.recorded && (!isConfigurable(one) || one.type.kind === "bool"),
        )
        .filter(([name]) => !hostProperties[kind.name]?.includes(name))
        .map(([name, attribute]) => [kind.name, name, attribute, kind] as const),
);

/** Returns an expected value and a drifted one. */
function createSampleValues(name: string, { type }: AttributeSchema): readonly [Plain, Plain] {
  if (type.kind === "bool")
    return ["exists", "automatic", "device_missing", "replaced"].includes(name)
      ? [false, true]
      : [true, false];
  if (type.kind === "number") return [0, 2];
  if (type.kind === "list") return [[], ["a"]];
  if (type.kind === "map") return [{ a: "directory" }, { a: "directory with mode 0777" }];
  return ["a".repeat(64), "b".repeat(64)];
}

type Settings = Readonly<Record<string, Value>>;

/**
 * Returns the lines of a plan and of a drift report. The terminal, Markdown and HTML formats are all built from these
 * descriptions.
 */
function renderReports(
  kind: string,
  expected: Settings,
  found: Settings,
  more: Partial<PlannedChange> = {},
  besides: string[] = [],
) {
  const drift = findDifferences(object(expected), object(found));
  // A second reason makes the row list the drifted attributes.
  const reasons = [{ kind: "drift", paths: drift.map(({ path }) => path) }, { kind: "triggers" }] as const;
  const update = {
    ...change({
      kind,
      before: found,
      after: expected,
      decision: { action: "update", reasons, drift, besides },
    }),
    ...more,
  };
  const read = {
    ...change({ kind, before: expected, after: found, decision: { action: "none", drift } }),
    ...more,
  };
  const lines = ({ body, sideEffects }: InstanceDisplayDetails) => [...sideEffects, ...body.map(lineText)];
  const planned = createPlanListing([update]).describe(update, false);
  return {
    why: planned.why,
    plan: lines(planned),
    drift: lines(createDriftListing([read]).describe(read, false)),
  };
}

describe.each(internalAttributes)("%s.%s", (kindName, name, attribute, kind) => {
  const [expected, found] = createSampleValues(name, attribute);

  test("is not printed in a plan or a drift report", () => {
    const settings = (value: Plain) => ({ [name]: fromPlain(value, attribute.type) });
    const { why, plan, drift } = renderReports(kindName, settings(expected), settings(found));
    expect(drift).not.toEqual([]);
    expect(why).not.toContain(name);
    expect([...plan, ...drift].filter((line) => new RegExp(`^\\W+${name}\\b`).test(line))).toEqual([]);
  });

  test("is not printed if it still differs after an apply", () => {
    const hook = kind.read.differences?.[name];
    const unchanged: StepKind = {
      ...kind,
      settings: {},
      schema: { ...kind.schema, attributes: { [name]: attribute, ...writeOnlySettings(kind) } },
      occupies: { id: { from: [], format: () => "object" } },
      execution: {},
      plan: {},
      read: {
        query: kind.read.query,
        values: () => ({ [name]: found }),
        ...(hook && { differences: { [name]: (request) => hook({ ...request, host: undefined }) } }),
      },
    };
    let detail = "";
    try {
      verifyObject(unchanged, { [name]: expected }, { state: "present", facts: null }, true);
    } catch (error) {
      const { diagnostic } = error as { diagnostic: { detail: string } };
      detail = maskOutput(diagnostic.detail, () => ({ texts: [], publicText: "" }), createRedactor());
    }
    expect(detail).toContain("object");
    expect(detail).not.toMatch(new RegExp(`\\b${name}\\b`));
  });
});

const writeOnlySettings = ({ schema }: StepKind) =>
  Object.fromEntries(
    Object.entries(schema.attributes).filter(([, { writeOnly }]) => writeOnly !== undefined),
  );

describe("a drift description recorded during the refresh", () => {
  const text = "The file has an extra key: ssh-ed25519 SHA256:abc (alice@laptop).";
  const described = {
    differences: { exclusive: [{ text, remedy: "It will be removed.", sideEffect: "removes it" }] },
  };
  const keys = (key: Value, exclusive: boolean) => ({ key, exclusive: boolValue(exclusive) });

  test("includes the remedy only in the plan, and suppresses the matching side effect", () => {
    const key = stringValue("key");
    expect(
      renderReports("authorized_key", keys(key, true), keys(key, false), described, ["removes it", "other"]),
    ).toMatchObject({
      plan: ["other", `~ ${text} It will be removed.`],
      drift: [`~ ${text}`],
    });
  });

  test("is replaced by a generic description if a setting is sensitive", () => {
    const key = withMark(stringValue("key"), "sensitive");
    expect(renderReports("authorized_key", keys(key, true), keys(key, false), described).drift).toEqual([
      "~ The user has extra authorized keys.",
    ]);
  });
});

test("shows an edit to the exclusive setting as an ordinary setting change", () => {
  const edits = [{ path: at("exclusive"), before: boolValue(false), after: boolValue(true) }];
  const [before, after] = [{ exclusive: boolValue(false) }, { exclusive: boolValue(true) }];
  const edited = change({ kind: "authorized_key", before, after, decision: { action: "update", edits } });
  expect(createPlanListing([edited]).describe(edited, false).body.map(lineText)).toEqual([
    "~ exclusive false -> true",
  ]);
});

test("hides the names in a sensitive list", () => {
  const list = (...names: string[]) =>
    fromPlain(names, kinds.get("conn3x_git")!.schema.attributes.modified!.type);
  const { drift } = renderReports(
    "git",
    { modified: withMark(list(), "sensitive") },
    { modified: list("HUSH") },
  );
  expect(drift).toEqual(["~ The checkout has local changes."]);
});

test("escapes and truncates text that comes from a host", () => {
  expect(excerpt("a\n\u001b[2Jb")).toBe('"a\\n\\u001b[2Jb"');
  expect(excerpt("x".repeat(10_000))).toHaveLength(203);
  const hooks = { list: () => Array.from({ length: 1000 }, () => ({ text: "x\n".repeat(1000) })) };
  const file = kinds.get("conn3x_file") as StepKind;
  const limited = describeDifferences({ ...file, read: { ...file.read, differences: hooks } }, "list", {
    expected: {},
    found: {},
  })!;
  expect(limited).toHaveLength(201);
  expect(limited[0]!.text).toMatch(/^[^\n]{603}$/);
});
