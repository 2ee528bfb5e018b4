/**
 * Property tests for the rules that keep or renew a revision (rules C2 to C4, C9, C11, C13). The expected results are
 * computed independently from plain objects.
 */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fromPlain, type PlainObject, toPlain } from "../values/plain-data.ts";
import {
  bool,
  dynamic,
  number,
  type ResourceSchema,
  schemaType,
  string,
  stringMap,
} from "../values/schema/schema.ts";
import { isUnknown, nullValue, Unknown, type Value } from "../values/value.ts";
import { decide, type PlannableResourceType } from "./decide-instance-action.ts";

const text = { description: "" };
const ssh = {
  ...text,
  blocks: {},
  attributes: {
    address: string({ ...text, optional: true }),
    port: number({ ...text, optional: true }),
    user: string({ ...text, optional: true, hostEffect: false }),
    become: bool({ ...text, optional: true, hostEffect: false }),
  },
};
const schema: ResourceSchema = {
  version: 0,
  description: "",
  attributes: {
    path: string({ ...text, required: true, identity: true }),
    content: string({ ...text, optional: true, observed: true }),
    mode: string({ ...text, optional: true, computed: true, observed: true }),
    hash: string({ ...text, computed: true, observed: true }),
    triggers: stringMap({ ...text, optional: true }),
    on_remove: string({ ...text, optional: true, hostEffect: false }),
    timeout: string({ ...text, optional: true, hostEffect: false }),
    revision: string({ ...text, computed: true }),
  },
  blocks: { ssh },
};
const step: PlannableResourceType = {
  type: "conn3x_test",
  role: "step",
  schema,
  plan: (diff) => {
    if (diff.isKnown("content")) diff.setNew("hash", `hash of ${diff.get("content")}`);
    else diff.setNewComputed("hash");
  },
};

/** The settings that a user configures for the test kind. */
interface TestConfig {
  readonly content: string | null;
  readonly mode: string | null;
  readonly triggers: { readonly [name: string]: string } | null;
  readonly on_remove: string | null;
  readonly timeout: string | null;
  readonly ssh: {
    readonly address: string;
    readonly port: number | null;
    readonly user: string | null;
    readonly become: boolean | null;
  };
}
const word = fc.constantFrom("x", "y");
const orNull = <T>(some: fc.Arbitrary<T>) => fc.option(some, { nil: null });
const configured: fc.Arbitrary<TestConfig> = fc.record({
  content: orNull(word),
  mode: orNull(word),
  triggers: orNull(fc.dictionary(word, word, { maxKeys: 2 })),
  on_remove: orNull(word),
  timeout: orNull(word),
  ssh: fc.record({
    address: word,
    port: orNull(fc.constantFrom(22, 23)),
    user: orNull(word),
    become: orNull(fc.boolean()),
  }),
});

const type = schemaType(schema);
const object = (plain: PlainObject): Value =>
  fromPlain({ path: "/a", hash: null, revision: null, ...plain }, type);
const toPlainConfig = (config: TestConfig): PlainObject => ({ ...config, ssh: { ...config.ssh } });
/**
 * Returns the object that results from applying a configuration. `mode` is the host's value, which is used if none is
 * configured.
 */
const applied = (config: TestConfig, mode: string): PlainObject => ({
  ...toPlainConfig(config),
  mode: config.mode ?? mode,
  hash: `hash of ${config.content}`,
  revision: "r",
});

const runDecide = (config: PlainObject, prior: PlainObject, last: PlainObject, kind = step) => {
  const { planned, decision } = decide(kind, {
    config: object(config),
    prior: object(prior),
    lastApplied: object(last),
  });
  const revision = (planned.data as ReadonlyMap<string, Value>).get("revision")!;
  return { action: decision.action, isKept: !isUnknown(revision), decision };
};

/** Serialises the settings that affect the host (rule C3), so that they can be compared. */
const effect = (
  { content, triggers, ssh }: Pick<TestConfig, "content" | "triggers" | "ssh">,
  mode: unknown,
): string =>
  JSON.stringify([
    content,
    mode,
    Object.entries(triggers ?? {}).sort(),
    triggers === null,
    ssh.address,
    ssh.port,
  ]);

describe("a step's revision", () => {
  test("C2, C3, C4: is kept if and only if no setting that affects the host differs", async () => {
    await fc.assert(
      fc.property(configured, configured, word, (before, now, found) => {
        const prior = applied(before, found);
        const mode = now.mode ?? prior.mode;
        const isSame = effect(before, prior.mode) === effect(now, mode);
        expect(runDecide(toPlainConfig(now), prior, prior).isKept).toBe(isSame);
      }),
      { numRuns: 300 },
    );
  });

  test("C3: is kept by an update to settings that do not affect the host", async () => {
    await fc.assert(
      fc.property(
        configured,
        word,
        orNull(word),
        orNull(word),
        orNull(word),
        (before, found, on_remove, timeout, user) => {
          const prior = applied(before, found);
          const now = { ...before, on_remove, timeout, ssh: { ...before.ssh, user } };
          const isSame =
            on_remove === before.on_remove && timeout === before.timeout && user === before.ssh.user;
          const { action, isKept } = runDecide(toPlainConfig(now), prior, prior);
          expect([action, isKept]).toEqual([isSame ? "none" : "update", true]);
        },
      ),
    );
  });

  test("C11, X9: becomes unknown when drift is reverted, which is not reported as an edit", async () => {
    await fc.assert(
      fc.property(configured, word, orNull(word), word, (config, found, content, mode) => {
        const last = applied({ ...config, mode: config.mode ?? found }, found);
        const prior = { ...last, content, mode, hash: `hash of ${content}` };
        const hasDrifted = content !== last.content || mode !== last.mode;
        const { action, isKept, decision } = runDecide(
          toPlainConfig({ ...config, mode: config.mode ?? found }),
          prior,
          last,
        );
        expect([action, isKept]).toEqual(hasDrifted ? ["update", false] : ["none", true]);
        expect(decision.edits).toEqual([]);
        expect(decision.reasons.map(({ kind }) => kind)).toEqual(hasDrifted ? ["drift"] : []);
      }),
    );
  });

  test("becomes unknown for an unapplied edit even if the host already has the new value", async () => {
    await fc.assert(
      fc.property(configured, configured, word, (before, now, found) => {
        const last = applied(before, found);
        const prior = { ...applied(now, found), mode: now.mode ?? last.mode! };
        const isSame = effect(before, last.mode) === effect(now, prior.mode);
        expect(runDecide(toPlainConfig(now), prior, last).isKept).toBe(isSame);
      }),
      { numRuns: 300 },
    );
  });

  test("X8: comes with a reason if and only if a change is planned", async () => {
    const input = fc.constantFrom("content", "mode", "triggers", "nothing");
    await fc.assert(
      fc.property(configured, configured, configured, word, input, (before, now, seen, found, unknown) => {
        const last = applied(before, found);
        const prior = { ...applied({ ...before, content: seen.content, mode: seen.mode }, found) };
        const config =
          unknown === "nothing" ? toPlainConfig(now) : { ...toPlainConfig(now), [unknown]: new Unknown() };
        const { action, decision } = runDecide(config, prior, last);
        expect(decision.reasons.length > 0).toBe(action !== "none");
      }),
      { numRuns: 300 },
    );
  });

  test("C13, X2: becomes unknown if an input is unknown", async () => {
    await fc.assert(
      fc.property(configured, word, fc.constantFrom("content", "triggers"), (config, found, name) => {
        const prior = applied(config, found);
        const { action, isKept } = runDecide(
          { ...toPlainConfig(config), [name]: new Unknown() },
          prior,
          prior,
        );
        expect([action, isKept]).toEqual(["update", false]);
      }),
    );
  });

  test("C2: is unknown while there is no prior object", async () => {
    await fc.assert(
      fc.property(configured, (config) => {
        const { planned } = decide(step, {
          config: object(toPlainConfig(config)),
          prior: nullValue(type),
          lastApplied: nullValue(type),
        });
        expect(isUnknown((planned.data as ReadonlyMap<string, Value>).get("revision")!)).toBe(true);
      }),
    );
  });

  test("X10: is planned together with the observed value of an unset computed setting", async () => {
    await fc.assert(
      fc.property(configured, word, word, (config, found, changed) => {
        const last = applied({ ...config, mode: null }, found);
        const prior = { ...last, mode: changed };
        const { planned } = decide(step, {
          config: object(toPlainConfig({ ...config, mode: null })),
          prior: object(prior),
          lastApplied: object(last),
        });
        expect((toPlain(planned) as PlainObject).mode).toBe(changed);
      }),
    );
  });
});

describe("an action's revision", () => {
  const handler: ResourceSchema = {
    version: 0,
    description: "",
    attributes: {
      name: string({ ...text, required: true }),
      action: string({ ...text, required: true }),
      triggers: dynamic({ ...text, optional: true }),
      revision: string({ ...text, computed: true }),
    },
    blocks: { ssh },
  };
  const kind: PlannableResourceType = {
    type: "conn3x_test_action",
    role: "action",
    schema: handler,
    plan: (diff) => {
      if (diff.hasChange("triggers")) diff.forceReplace("triggers");
    },
  };
  const settings = fc.record({ name: word, action: word, triggers: fc.array(word, { maxLength: 2 }) });

  test("C9: is renewed by a replacement if the triggers change, and kept by any other update", async () => {
    await fc.assert(
      fc.property(settings, settings, (before, now) => {
        const of = (plain: PlainObject) =>
          fromPlain({ ssh: null, revision: null, ...plain }, schemaType(handler));
        const prior = of({ ...before, revision: "r" });
        const { planned, decision } = decide(kind, { config: of({ ...now }), prior, lastApplied: prior });
        const isRun = JSON.stringify(before.triggers) !== JSON.stringify(now.triggers);
        const isSame = !isRun && before.name === now.name && before.action === now.action;
        expect(decision.action).toBe(isRun ? "replace" : isSame ? "none" : "update");
        const revision = (planned.data as ReadonlyMap<string, Value>).get("revision")!;
        expect(isUnknown(revision)).toBe(isRun);
      }),
    );
  });
});
