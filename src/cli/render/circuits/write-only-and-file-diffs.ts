/**
 * @module Renders differences in values that the state does not store, such as the content of a local file or a
 * write-only secret.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { kinds } from "../../../resources/index.ts";
import type { ResourceSchema } from "../../../values/schema/schema.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { getEntries } from "../value-lines.ts";

export const isHash = (value: Value | undefined): boolean =>
  typeof value?.data === "string" && /^[0-9a-f]{64}$/.test(value.data);

export const renderSecretDrift = (name: string): PlanOutputLine =>
  line(0, "~", `${name} (sensitive) differs on the host`);

/**
 * Checks whether a write-only setting looks changed only because the resource was imported. An import does not download
 * a file that may be secret, and records it as if `secret_content` were set. The plan must not report that as a
 * configuration change.
 */
export function isWithheldByImport({ type, before, after, decision }: PlannedChange, name: string): boolean {
  const intactAttribute = kinds.get(type)?.schema.attributes[name]?.writeOnly;
  if (intactAttribute === undefined || !decision.reasons.some(({ imported }) => imported)) return false;
  return (
    getEntries(before).get(intactAttribute)?.data === true &&
    getEntries(after).get(intactAttribute)?.data === null
  );
}

/**
 * Returns a plan line for each write-only secret or local source file that differs from its copy on the host.
 *
 * @param shown the settings that the plan already shows as changed, which are skipped
 */
export function renderUnstoredDifferences(
  { attributes }: ResourceSchema,
  before: Value,
  after: Value,
  shown: readonly string[],
): readonly PlanOutputLine[] {
  const [old, now] = [getEntries(before), getEntries(after)];
  const isSet = (name: string): boolean => now.has(name) && !isNull(now.get(name)!);
  return Object.entries(attributes).flatMap(([name, { writeOnly, follows = [] }]) => {
    if (shown.includes(name) || follows.some((setting) => shown.includes(setting))) return [];
    if (writeOnly !== undefined && old.get(writeOnly)?.data === false && now.get(writeOnly)?.data === true)
      return [renderSecretDrift(name)];
    const origin = follows.find(isSet);
    const differs = isHash(now.get(name)) && now.get(name)?.data !== old.get(name)?.data;
    return differs && origin !== undefined
      ? [line(0, "~", `the content on the host does not match "${origin}"`)]
      : [];
  });
}
