/** @module Converts the results of a run to the values that assertions use. */
import type { ChangeEffect } from "../engine/json/index.ts";
import { hasUnknownCondition } from "../revision/skipped-instances.ts";
import { isEntries } from "../values/compact-entries.ts";
import { withMark } from "../values/marks.ts";
import { getStep } from "../values/nested-values.ts";
import { collectStrings, findRegisteredSecrets } from "../values/secrets/secret-registry.ts";
import { stringType } from "../values/type.ts";
import { objectValue, setValue, stringValue, tupleValue, unknownValue, type Value } from "../values/value.ts";
import type { TestHost } from "./hosts/test-hosts.ts";
import type { InstanceResult } from "./test-state.ts";

const actions: Readonly<Record<ChangeEffect, string>> = {
  new: "create",
  taken_over: "update",
  updated: "update",
  replaced: "replace",
  removed: "delete",
  runs: "run",
  left_out: "skip",
  adopted: "none",
  checked: "none",
  kept: "none",
  forgotten: "none",
  recorded: "none",
  none: "none",
};

/** Returns what an instance does on its host, such as `create`. A step whose `when` stays false is still `skip`. */
export function getAction({ effect, object }: InstanceResult): string {
  const isSkipped = object !== undefined && getStep(object, { attribute: "skipped" })?.data === true;
  return isSkipped && actions[effect] === "none" ? "skip" : actions[effect];
}

/** Returns the value of `host`. It omits the login, which may have secrets. */
export const describeHost = ({ name, entry }: TestHost): Value =>
  objectValue({
    name: stringValue(name),
    address: getStep(entry, { attribute: "address" })!,
    vars: getStep(entry, { attribute: "vars" }) ?? objectValue({}),
    groups: getStep(entry, { attribute: "groups" }) ?? tupleValue([]),
  });

/** Returns the values of `step`, `action` and `handlers` for the instances of one host. */
export function describeInstances(instances: readonly InstanceResult[]): Readonly<Record<string, Value>> {
  const steps = instances.filter(({ role }) => role === "step");
  const ran = instances.filter((one) => one.role === "handler" && getAction(one) === "run");
  return {
    step: describeObjects(steps),
    action: byName(steps, (one) => ifCertain(one, getAction(one))),
    handlers: setValue(
      stringType,
      ran.map((one) => ifCertain(one, one.member)),
    ),
  };
}

/** A plan shows an instance with an unknown `when` as if it were enabled, but an assertion must not rely on that. */
const ifCertain = ({ object }: InstanceResult, text: string): Value =>
  object !== undefined && hasUnknownCondition(object) ? unknownValue(stringType) : stringValue(text);

/** Returns the settings and results of steps by their names. */
const describeObjects = (steps: readonly InstanceResult[]): Value =>
  byName(
    steps.filter(({ object }) => object !== undefined),
    ({ object }) => withoutLogin(object!),
  );

/** Returns the value of `read`. */
export const describeReads = (reads: readonly InstanceResult[]): Value =>
  describeObjects(reads.map((one) => ({ ...one, object: one.object && markSecrets(one.object) })));

const withoutLogin = (object: Value): Value =>
  isEntries(object.data) ? objectValue(new Map([...object.data].filter(([name]) => name !== "ssh"))) : object;

/**
 * Marks the attributes that contain a known secret, also in Base64. A read returns no marks of its own if it reads a
 * file into which another step has written a secret.
 */
function markSecrets(object: Value): Value {
  if (!isEntries(object.data)) return object;
  const mark = (name: string, value: Value): Value => {
    const texts = collectStrings(value).map((text) =>
      name.endsWith("_base64") ? Buffer.from(text, "base64").toString() : text,
    );
    return findRegisteredSecrets(texts).length > 0 ? withMark(value, "sensitive") : value;
  };
  return objectValue(new Map([...object.data].map(([name, value]) => [name, mark(name, value)])));
}

/** As in a circuit, a step with `for_each` is a map of its instances. */
function byName(steps: readonly InstanceResult[], describe: (step: InstanceResult) => Value): Value {
  const describeAll = (all: readonly InstanceResult[]): Value =>
    all[0]!.ownKey === undefined
      ? describe(all[0]!)
      : objectValue(new Map(all.map((one) => [one.ownKey ?? "", describe(one)])));
  return objectValue(
    new Map([...Map.groupBy(steps, ({ member }) => member)].map(([name, all]) => [name, describeAll(all)])),
  );
}
