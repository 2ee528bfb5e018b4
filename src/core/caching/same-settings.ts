/**
 * @module Recognises the instances of a step that differ only in their host.
 *
 * The hooks of a built-in kind are pure functions of its settings. Their types give them no access to the `ssh` block
 * or to the stored `revision`, so two objects that are equal in everything else have the same results. Only `ssh.image`
 * matters, because it changes the settings that hooks receive.
 */

import { isImageLogin } from "../../host/login/index.ts";
import { getIdHooks } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isFromPlugin } from "../../resources/index.ts";
import { isCachingEnabled } from "../../values/caching/caching-switch.ts";
import { CompactEntries } from "../../values/compact-entries.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";

/** Checks whether the instances of a kind may use cached results. The hooks of a plug-in may have side effects. */
export const cachesResults = (kind: Kind): boolean => isCachingEnabled() && !isFromPlugin(kind);

/** Checks whether two unmarked objects are equal, apart from their `ssh` blocks and their known revisions. */
export function haveSameSettings(a: Value, b: Value): boolean {
  if (a === b) return true;
  const first = getFields(a);
  const second = getFields(b);
  if (first === undefined || second === undefined) return a.data === b.data;
  if (first.size !== second.size) return false;
  const { layout, slots: values } = CompactEntries.from(first);
  const { names } = layout;
  const others = CompactEntries.from(second);
  for (let i = 0; i < names.length; i++) {
    const other = others.layout === layout ? others.slots[i] : others.get(names[i]!);
    if (values[i] === other) continue;
    if (other === undefined || !isSameSetting(names[i]!, values[i]!, other)) return false;
  }
  return true;
}

function isSameSetting(name: string, a: Value, b: Value): boolean {
  if (name === "ssh") return a === b || isImageLogin(a) === isImageLogin(b);
  if (typeof a.data === "string") return name === "revision" ? typeof b.data === "string" : a.data === b.data;
  // Unknown values can have different refinements, which `valuesEqual` ignores.
  return valuesEqual(a, b) && (a.data === b.data || isWhollyKnown(a));
}

/** Returns a string that objects with the same settings have in common, and that differs between most steps. */
export function getSettingsGroup(kind: Kind, object: Value): string {
  let group = "";
  for (const name of getIdHooks(kind).from) {
    const data = getFields(object)?.get(name)?.data;
    if (typeof data === "string") group += data;
  }
  return group;
}
