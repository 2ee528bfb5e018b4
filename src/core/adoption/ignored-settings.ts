/** @module Keeps the externally managed settings of an object that already exists on the host (rules D2 and D3). */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { findExternallyManagedSettings, parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { nullValue, Unknown, type Value } from "../../values/value.ts";
import { isOnHost } from "../read/step-facts.ts";

/**
 * Returns the settings that a new instance must leave unchanged because it adopts an existing object. The result is empty
 * if the object is missing or must be absent, or if the kind has no object of its own.
 */
export function findIgnoredOnAdoption(
  kind: StepKind,
  planned: Value,
  desired: PlainObject,
  found: ReadResult<unknown>,
): ReadonlySet<string> {
  const fields = getFields(planned)!;
  const adopts =
    parseDriftPolicy(fields).ignore.size > 0 &&
    "on_remove" in kind.schema.attributes &&
    !isDeclaredAbsent(desired) &&
    isOnHost(kind, found, desired);
  if (!adopts) return new Set();
  const unset = new Map([...fields].map(([name, { type }]) => [name, nullValue(type)]));
  return findExternallyManagedSettings(kind.schema, fields, unset);
}

/** Returns the desired settings, adjusted so that the ignored ones keep their current values on the host. */
export function preserveIgnoredSettings(
  kind: StepKind,
  desired: PlainObject,
  facts: unknown,
  ignored: ReadonlySet<string>,
): PlainObject {
  if (ignored.size === 0) return desired;
  const observed = observeObject(kind, desired, facts);
  const preserved = (name: string) =>
    listFlaggedSettings(kind, "inheritsHostValue").includes(name) ? observed[name]! : null;
  const settings = Object.entries(desired).map(([name, value]) => [
    name,
    ignored.has(name) ? preserved(name) : value,
  ]);
  return {
    ...Object.fromEntries(settings),
    drift: { ...(desired.drift as PlainObject), ignore: [...ignored], isPreserved: true },
  };
}

/** Returns the desired settings of a new instance as the apply would use them for the object that was found. */
export function getSettingsForCreate(
  kind: StepKind,
  planned: Value,
  desired: PlainObject,
  found: ReadResult<unknown>,
): PlainObject {
  if (found.state !== "present") return desired;
  const ignored = findIgnoredOnAdoption(kind, planned, desired, found);
  return preserveIgnoredSettings(kind, desired, found.facts, ignored);
}

/** Returns a planned object with null in place of the attributes that are only known after the apply. */
export const withoutUnknowns = (object: PlainObject): PlainObject =>
  Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, value instanceof Unknown ? null : value]),
  );

/** Returns a planned object in which the ignored settings have the host's values, as they do in the plan of an update. */
export function withHostValues(
  kind: StepKind,
  object: PlainObject,
  found: ReadResult<unknown>,
  ignored: ReadonlySet<string>,
): PlainObject {
  if (ignored.size === 0 || found.state !== "present") return object;
  const observed = Object.entries(observeObject(kind, withoutUnknowns(object), found.facts)).filter(
    ([name, value]) => ignored.has(name) && value != null && !kind.schema.attributes[name]!.writeOnly,
  );
  return { ...object, ...Object.fromEntries(observed) };
}
