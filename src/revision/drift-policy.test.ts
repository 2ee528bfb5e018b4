/** Property tests for the drift rules (rules D1 to D6), with arbitrary drift, edits and `drift` blocks. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { kinds } from "../resources/index.ts";
import { getFields } from "../values/nested-values.ts";
import { fromPlain, type PlainObject, toPlain } from "../values/plain-data.ts";
import { bool, type ResourceSchema, schemaType, string, stringList } from "../values/schema/schema.ts";
import { isUnknown, nullValue, type Value } from "../values/value.ts";
import { decide } from "./decide-instance-action.ts";
import { driftWarning, listIgnoredSettings, validateIgnoreList } from "./drift-policy.ts";

const text = { description: "" };
const schema: ResourceSchema = {
  version: 0,
  description: "",
  attributes: {
    path: string({ ...text, required: true, identity: true }),
    mode: string({ ...text, optional: true, observed: true }),
    owner: string({ ...text, optional: true, observed: true }),
    group: string({ ...text, optional: true, observed: true }),
    on_remove: string({ ...text, optional: true, hostEffect: false }),
    force: bool({ ...text, optional: true }),
    revision: string({ ...text, computed: true }),
  },
  blocks: {
    drift: {
      ...text,
      hostEffect: false,
      blocks: {},
      attributes: {
        mode: string({ ...text, optional: true }),
        ignore: stringList({ ...text, optional: true }),
      },
    },
  },
};
const kind = { type: "conn3x_test", role: "step", schema } as const;
const names = ["mode", "owner", "group"] as const;
const object = (plain: PlainObject): Value => fromPlain(plain, schemaType(schema));

interface Settings {
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
}
const word = fc.constantFrom("x", "y", "z");
const settings: fc.Arbitrary<Settings> = fc.record({ mode: word, owner: word, group: word });
const ignored = fc.subarray([...names]);

/** Plans an instance. `before` is the last applied `drift` block, which defaults to the configured one. */
function runDecide(
  config: Settings,
  observed: Settings,
  applied: Settings,
  drift: PlainObject | null,
  before = drift,
) {
  const rest = { path: "/a", on_remove: null, force: null };
  const inputs = [config, observed, applied].map((one, i) =>
    object({ ...rest, ...one, drift: i === 0 ? drift : before, revision: i === 0 ? null : "r" }),
  );
  const copies = inputs.map((value) => JSON.stringify(toPlain(value)));
  const [configured, prior, lastApplied] = inputs;
  const { planned, decision, diagnostics } = decide(kind, {
    config: configured!,
    prior: prior!,
    lastApplied: lastApplied!,
  });
  // D6: planning must not modify its inputs.
  expect(inputs.map((value) => JSON.stringify(toPlain(value)))).toEqual(copies);
  const fields = planned.data as ReadonlyMap<string, Value>;
  return {
    action: decision.action,
    planned: Object.fromEntries(names.map((name) => [name, fields.get(name)!.data])),
    revision: isUnknown(fields.get("revision")!) ? "unknown" : fields.get("revision")!.data,
    warned: diagnostics.map(({ attribute }) => attribute![0]),
  };
}

const differing = (a: Settings, b: Settings) => names.filter((name) => a[name] !== b[name]);

describe("drift policy", () => {
  test("D1: reverts drift by default and with mode = enabled", async () => {
    await fc.assert(
      fc.property(settings, settings, fc.boolean(), (config, observed, hasBlock) => {
        const block = hasBlock ? { mode: "enabled", ignore: null } : null;
        const found = runDecide(config, observed, config, block);
        expect(found.planned).toEqual(config);
        expect(found.action).toBe(differing(config, observed).length === 0 ? "none" : "update");
        expect(found.warned).toEqual([]);
      }),
    );
  });

  test("D1: reports drift without reverting it with mode = warn, and still applies edits", async () => {
    await fc.assert(
      fc.property(settings, settings, settings, (config, observed, applied) => {
        const found = runDecide(config, observed, applied, { mode: "warn", ignore: null });
        const edited = differing(config, applied);
        const left = differing(applied, observed).filter((name) => !edited.includes(name));
        const expected = Object.fromEntries(
          names.map((name) => [name, left.includes(name) ? observed[name] : config[name]]),
        );
        expect(found.planned).toEqual(expected);
        expect(found.warned).toEqual(left.map((attribute) => ({ attribute })));
        if (edited.length === 0) expect(found.action).toBe("none");
      }),
    );
  });

  test("D2: uses the configured values of ignored settings when the object is created", async () => {
    await fc.assert(
      fc.property(settings, ignored, (config, ignore) => {
        const none = nullValue(schemaType(schema));
        const configured = object({
          path: "/a",
          on_remove: null,
          force: null,
          revision: null,
          ...config,
          drift: { mode: null, ignore },
        });
        const { planned } = decide(kind, { config: configured, prior: none, lastApplied: none });
        expect(toPlain(planned)).toMatchObject(config);
      }),
    );
  });

  test("D2, D6: plans no update and keeps the revision if only ignored settings have drifted", async () => {
    await fc.assert(
      fc.property(settings, settings, ignored, (config, other, ignore) => {
        const observed = { ...config, ...Object.fromEntries(ignore.map((name) => [name, other[name]])) };
        const found = runDecide(config, observed, config, { mode: null, ignore });
        expect([found.action, found.revision]).toEqual(["none", "r"]);
      }),
    );
  });

  test("D3: keeps the observed values of ignored settings when another setting is updated", async () => {
    await fc.assert(
      fc.property(settings, settings, settings, ignored, (config, observed, applied, ignore) => {
        const found = runDecide(config, observed, applied, { mode: null, ignore });
        for (const name of names)
          expect(found.planned[name]).toBe(ignore.includes(name) ? observed[name] : config[name]);
      }),
    );
  });
});

describe("D4: validation of drift.ignore", () => {
  const check = (of: ResourceSchema, ...ignore: string[]) => {
    const drift = of.blocks.drift;
    if (drift === undefined) return [];
    return validateIgnoreList(of, fromPlain({ mode: null, ignore }, schemaType(drift)));
  };

  test.each(
    [...kinds.values()]
      .filter(({ schema: { blocks } }) => blocks.drift)
      .map(({ type, schema }) => [type, schema] as const),
  )("%s: accepts only configurable, observed settings that do not identify the object", (_, of) => {
    for (const [name, attribute] of Object.entries(of.attributes)) {
      const isIgnorable =
        attribute.observed === true &&
        attribute.identity !== true &&
        (attribute.required === true || attribute.optional === true);
      const found = check(of, name);
      // A kind may also reject a setting that the flags allow, and the error must then name the setting.
      if (!isIgnorable) expect(found, name).toHaveLength(1);
      for (const { detail } of found) expect(detail).toContain(`"${name}"`);
    }
    expect(check(of, "nothing_of_that_name")).toHaveLength(1);
  });

  test.each([
    ["file", { source: "a" }, ["content"], ["content", "content_base64", "source"]],
    ["file", { secret_intact: true }, ["content"], ["content", "content_base64", "source", "secret_content"]],
    ["file", { source: "a" }, ["mode"], ["mode"]],
    ["line", { secret_intact: true }, ["line"], ["line", "secret_line"]],
    ["selinux", { boolean: "a" }, ["mode"], ["mode"]],
  ])("a %s step with %j that ignores %j ignores %j", (name, settings, ignore, expected) => {
    const of = kinds.get(`conn3x_${name}`)!.schema;
    const object = getFields(fromPlain({ ...settings, drift: { mode: null, ignore } }, schemaType(of)))!;
    expect([...listIgnoredSettings(of, object)]).toEqual(expected);
  });

  test("advises drift.ignore only for a setting that it accepts", () => {
    const file = kinds.get("conn3x_file")!.schema;
    expect(driftWarning(file, "content").detail).toContain("drift.ignore");
    expect(driftWarning(file, "secret_content").detail).not.toContain("drift.ignore");
  });

  test("D4: reports each invalid setting with its name and the reason", () => {
    const seen = {
      ...schema.attributes,
      place: string({ ...text, required: true, identity: true, observed: true }),
      found: string({ ...text, computed: true, observed: true }),
    };
    const all: ResourceSchema = { ...schema, attributes: seen };
    // Each of these settings violates exactly one rule.
    expect(["place", "found", "force"].map((name) => check(all, name)[0]?.detail.split(":")[0])).toEqual([
      expect.stringMatching(/^"place" identifies the object/),
      expect.stringMatching(/^"found" is a read-only attribute/),
      expect.stringMatching(/^"force" is not read from the host/),
    ]);
    const problems = check(schema, "path", "mode", "on_remove", "revision", "moode");
    expect(problems.map(({ severity }) => severity)).toEqual(["error", "error", "error", "error"]);
    expect(problems.map(({ detail }) => detail.split(" ")[0])).toEqual([
      '"path"',
      '"on_remove"',
      '"revision"',
      '"moode"',
    ]);
    expect(problems[3]!.detail).toContain('Did you mean "mode"?');
  });
});
