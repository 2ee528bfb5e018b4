import { describe, expect, expectTypeOf, test } from "vitest";
import { toPlannable } from "../../core/plan/decide-change.ts";
import { raw } from "../../host/shell/script.ts";
import { bool, number, oneOf, string, stringList } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";
import { defineStep } from "./define-step.ts";
import type { FactQuery } from "./fact-query.ts";
import type { Operation } from "./operation.ts";
import { absolutePath } from "./paths/settings.ts";
import { errorAt, notKnownYet, warningAt } from "./setting-diagnostics.ts";
import type { StepDefinition } from "./step-definition.ts";
import { buildApplyOperations, buildDeleteOperations, checkStep, observeObject } from "./step-lifecycle.ts";
import { present, testObject } from "./testing/test-object.ts";
import {
  type Config,
  type Desired,
  type Ignored,
  ignored,
  type Planned,
  type Stored,
} from "./typed-settings.ts";

const settings = {
  name: string({ required: true, identity: true, description: "" }),
  value: string({ required: true, observed: true, description: "" }),
  live: bool({ optional: true, default: true, description: "" }),
  state: oneOf(["on", "off"], { optional: true, observed: true, default: "on", description: "" }),
  owner: string({ optional: true, observed: true, description: "" }),
  tags: stringList({ required: true, observed: true, inheritsHostValue: true, description: "" }),
  size: number({ computed: true, description: "" }),
};
type S = typeof settings;
type Facts = { readonly state: "on" | "off" };

const query: FactQuery<Facts, string, Planned<S>> = {
  subject: ({ name }) => name,
  buildScript: () => raw(""),
  parse: () => [],
};
const operation: Operation = { do: "script", script: raw(":"), purpose: "test", dedicatedChannel: false };
const base: StepDefinition<S, Facts, string, never> = {
  name: "test_switch",
  description: "",
  settings,
  occupies: { id: { from: ["name"], format: (request) => request.settings.name } },
  read: { query, values: ({ facts }) => ({ state: facts.state }) },
  apply: () => [operation],
};
const object = testObject(defineStep(base), { name: "a", value: "1", tags: [] });
const on = present({ state: "on" });

// The following statements are type tests, which `npm run check` runs. An unused `@ts-expect-error` is an error too.

// The inferred types depend on the flags of each setting and on the phase.
expectTypeOf<Desired<S>>().toEqualTypeOf<{
  readonly name: string;
  readonly value: string | Ignored;
  readonly live: boolean;
  readonly state: "on" | "off" | Ignored;
  readonly owner: string | null;
  readonly tags: readonly string[];
  readonly size: number | null;
}>();
expectTypeOf<Stored<S>["value"]>().toEqualTypeOf<string | null>();
expectTypeOf<Config<S>["name"]>().toEqualTypeOf<string | Unknown>();
expectTypeOf<Planned<S>["name"]>().toEqualTypeOf<string>();
expectTypeOf<Planned<S>["live"]>().toEqualTypeOf<boolean | Unknown>();
expectTypeOf<Planned<S>["tags"]>().toEqualTypeOf<readonly (string | Unknown)[] | Unknown | null>();

// The inferred types reject misspelt and mistyped settings in every group of hooks.
defineStep({
  name: "test_switch",
  description: "",
  settings,
  // @ts-expect-error The setting is called `value`.
  validate: ({ config }) => (config.vlaue ? [] : []),
  // @ts-expect-error The setting is called `name`.
  occupies: { id: { from: ["name", "nmae"], format: () => "" } },
  // @ts-expect-error `state` is not a boolean.
  read: { query, values: () => ({ state: true }) },
  plan: {
    modify({ diff }) {
      // @ts-expect-error The setting is called `live`.
      diff.hasChange("lvie");
      // @ts-expect-error `size` is a number.
      diff.setNew("size", "1");
    },
    // @ts-expect-error The value may be unknown during a plan.
    check: ({ planned }) => (planned.value?.trim() ? [] : []),
  },
  apply({ desired, facts, isSet }) {
    // @ts-expect-error The setting is called `live`.
    desired.lvie;
    // @ts-expect-error The value may be externally managed.
    desired.value.trim();
    // @ts-expect-error "of" is not one of the choices.
    desired.state === "of";
    // @ts-expect-error The facts have no such member.
    facts.status;
    // @ts-expect-error The setting is called `owner`.
    isSet("onwer");
    return [];
  },
  // @ts-expect-error The setting is called `name`.
  import: { parse: () => ({ nmae: "a" }) },
  // @ts-expect-error The attribute is called `size`.
  display: { title: (request) => String(request.settings.sise) },
});

// The inferred types reject a result that has a misspelt setting among correct ones.
defineStep({
  name: "test_switch",
  description: "",
  settings,
  occupies: base.occupies,
  // @ts-expect-error The setting is called `owner`.
  read: { query, values: () => ({ value: "1", onwer: "root" }) },
  apply: () => [],
});

// The inferred types reject a declaration that refers to a misspelt setting.
const common = { name: "test_switch", description: "", apply: () => [] };
const rest = {
  ...common,
  occupies: { id: { from: ["name"], format: () => "" } },
  read: { query, values: () => ({}) },
} as const;
const computed = { computed: true, description: "" } as const;
defineStep({
  ...rest,
  settings: {
    ...settings,
    correct: string({
      ...computed,
      follows: ["value"],
      reveals: ["owner"],
      twin: "size",
      writeOnly: "live",
    }),
    path: {
      ...absolutePath(),
      identity: false,
    },
  },
});
// @ts-expect-error The setting is called `value`.
defineStep({ ...rest, settings: { ...settings, a: string({ ...computed, follows: ["vlaue"] }) } });
// @ts-expect-error The setting is called `owner`.
defineStep({ ...rest, settings: { ...settings, a: string({ ...computed, reveals: ["onwer"] }) } });
// @ts-expect-error The attribute is called `size`.
defineStep({ ...rest, settings: { ...settings, a: string({ ...computed, twin: "sise" }) } });
// @ts-expect-error The setting is called `live`.
defineStep({ ...rest, settings: { ...settings, a: string({ ...computed, writeOnly: "lvie" }) } });

// The inferred types reject misspelt options and mistyped defaults.
// @ts-expect-error The option is called `required`.
string({ requried: true, description: "" });
// @ts-expect-error The default of a boolean must be a boolean.
bool({ optional: true, default: "true", description: "" });
// @ts-expect-error The default must be one of the choices.
oneOf(["on", "off"], { optional: true, default: "auto", description: "" });

test("rejects a path that refers to a misspelt setting", () => {
  const withPath = (path: NonNullable<typeof base.occupies.paths>[number]) =>
    defineStep({ ...base, occupies: { ...base.occupies, paths: [path] } });
  withPath("/etc/{name}");
  // A pattern is usually built from constants, so it is checked when the kind is defined.
  expect(() => withPath("/etc/{nmae}")).toThrow("{nmae}");
});

describe("settings", () => {
  test.each([
    ["when", string({ optional: true, description: "" }), "reserves"],
    ["count", string({ optional: true, description: "" }), "reserves"],
    [
      "mode",
      string({ default: "0644", description: "" }),
      "must be declared as required, optional or computed",
    ],
  ])("are checked when the kind is defined: %s", (name, declaration, problem) => {
    expect(() => defineStep({ ...base, settings: { ...settings, [name]: declaration } })).toThrow(problem);
  });

  function captureDesired(planned: typeof object, found: typeof on, prior?: typeof object) {
    let seen: Desired<S> | undefined;
    const apply: typeof base.apply = ({ desired }) => {
      seen = desired;
      return [];
    };
    buildApplyOperations(defineStep({ ...base, apply }), { object: planned, found, prior });
    return seen;
  }

  test("are passed to hooks with their defaults applied", () => {
    expect(captureDesired(object, on)).toMatchObject({ live: true, state: "on", owner: null });
    expect(captureDesired({ ...object, live: false }, on)).toMatchObject({ live: false });
  });

  test("are marked as ignored in an update, unless null already means that they are not managed", () => {
    const planned = { ...object, value: null, drift: { mode: null, ignore: ["value", "state", "owner"] } };
    expect(captureDesired(planned, on, object)).toMatchObject({
      value: ignored,
      state: ignored,
      owner: null,
    });
  });

  test("are not ignored while the object is created", () => {
    expect(captureDesired({ ...object, drift: { mode: null, ignore: ["state"] } }, on)).toMatchObject({
      state: "on",
    });
  });

  test("stay unset in the state while the host has the default", () => {
    const kind = defineStep(base);
    expect(observeObject(kind, object, { state: "on" })).toEqual(object);
    expect(observeObject(kind, object, { state: "off" })).toEqual({ ...object, state: "off" });
  });

  test("are not passed as `known` while a configured value is unknown", () => {
    const seen: unknown[] = [];
    const kind = defineStep({ ...base, plan: { check: ({ known }) => void seen.push(known?.size) } });
    checkStep(kind, { object: { ...object, size: new Unknown() }, found: on });
    checkStep(kind, { object: { ...object, size: 1, tags: [new Unknown()] }, found: on });
    expect(seen).toEqual([null, undefined]);
  });

  test("must be part of the id if they are a required identity", () => {
    expect(() => defineStep({ ...base, occupies: { id: { from: [], format: () => "" } } })).toThrow('"name"');
  });
});

describe("plan.decide", () => {
  test("receives both objects with their defaults, and determines the action", () => {
    const requests: unknown[] = [];
    const kind = defineStep({
      ...base,
      plan: {
        decide(request) {
          requests.push(request);
          expectTypeOf(request.planned).toEqualTypeOf<Stored<S>>();
          return request.planned.live === request.lastApplied.live ? request.proposed : "replace";
        },
      },
    });
    const reasons = { changes: [], dependencies: [], proposed: "update" } as const;
    expect(
      toPlannable(kind, new Map(), undefined).changed!({
        ...reasons,
        old: object,
        new: { ...object, live: false },
      }),
    ).toBe("replace");
    expect(
      toPlannable(kind, new Map(), undefined).changed!({
        ...reasons,
        old: object,
        new: { ...object, live: true },
      }),
    ).toBe("update");
    expect(requests[0]).toMatchObject({ ...reasons, lastApplied: { live: true }, planned: { live: false } });
  });

  test("leaves the decision to the core if it is not defined", () => {
    expect(toPlannable(defineStep(base), new Map(), undefined)).not.toHaveProperty("changed");
  });
});

describe("an unmet precondition", () => {
  const kind = defineStep({
    ...base,
    preconditions: () => [errorAt("name", "test-error", "Error", "Detail.")],
    plan: { check: () => [warningAt("name", "test-warning", "Warning", "Detail.")] },
  });

  test("is reported by the plan as an error, together with any warnings", () => {
    expect(checkStep(kind, { object, found: on }).map(({ code }) => code)).toEqual([
      "test-error",
      "test-warning",
    ]);
  });

  test("stops the apply before any operation", () => {
    expect(buildApplyOperations(kind, { object, found: on })).toMatchObject([
      { do: "refuse", code: "test-error" },
    ]);
  });
});

describe("a failed read", () => {
  const kind = defineStep({ ...base, preconditions: () => [], delete: () => [operation] });
  const unreadable = { state: "unreadable", why: "is locked" } as const;

  test("fails the plan, the apply and the deletion with its cause", () => {
    const detail = "The test switch is locked.";
    expect(checkStep(kind, { object, found: unreadable })).toMatchObject([{ severity: "error", detail }]);
    expect(buildApplyOperations(kind, { object, found: unreadable })).toMatchObject([
      { do: "refuse", detail },
    ]);
    expect(buildDeleteOperations(kind, { prior: object, found: unreadable })).toMatchObject([
      { do: "refuse", detail },
    ]);
  });

  test("is not reported by a plan if the subject is not known yet", () => {
    expect(checkStep(kind, { object, found: notKnownYet })).toEqual([]);
  });

  test("is reported for an absent object unless the kind defines read.absent", () => {
    expect(buildApplyOperations(kind, { object, found: { state: "absent" } })).toMatchObject([
      { do: "refuse" },
    ]);
    const accepting = defineStep({
      name: "test_switch",
      description: "",
      settings,
      occupies: base.occupies,
      read: { query, absent: null, values: () => ({}) },
      apply: ({ facts }) => (facts === null ? [operation] : []),
    });
    expect(buildApplyOperations(accepting, { object, found: { state: "absent" } })).toEqual([operation]);
  });
});
