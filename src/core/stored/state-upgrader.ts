/**
 * @module Upgrades many stored objects efficiently. Consecutive objects of a type usually differ only in their login,
 * their revision and a few settings, so only those attributes are decoded. The other values are shared.
 */

import { isCachingEnabled } from "../../values/caching/caching-switch.ts";
import { CompactEntries, compactObject } from "../../values/compact-entries.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../values/json/json-syntax-error.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { type BlockSchema, objectOfSchema, type ResourceSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { findValueError } from "../validate/validate-values.ts";
import { upgradeState } from "./upgrade-state.ts";

/** The members of a JSON object, with the source text of each value. */
type Members = readonly { readonly name: string; readonly source: string }[];

/** A valid stored object together with its source text. */
interface DecodedObject {
  readonly members: Members;
  readonly value: Value;
}

/** Creates a function that returns the same results as {@link upgradeState}, but shares equal values between them. */
export function createStateUpgrader(): typeof upgradeState {
  /** Returns the decoded `ssh` blocks by their source text. */
  const getLogins = memoize((_: BlockSchema) => new Map<string | undefined, Value>());
  const latest = new Map<ResourceSchema, DecodedObject>();
  return (type, schema, version, text) => {
    const { ssh } = schema.blocks;
    if (ssh === undefined || version !== schema.version || !isCachingEnabled())
      return upgradeState(type, schema, version, text);
    try {
      const previous = latest.get(schema);
      const logins = getLogins(ssh);
      const members = splitMembers(text);
      const loginSource = members.findLast(({ name }) => name === "ssh")?.source;
      const login = logins.get(loginSource) ?? decodeLogin(schema, members);
      const mayShareValues = previous !== undefined && login !== undefined;
      let value = mayShareValues ? decodeDifferences(schema, previous, members, login) : undefined;
      if (value === undefined) {
        const upgraded = upgradeState(type, schema, version, text);
        const isRegular = new Set(members.map(({ name }) => name)).size === members.length;
        if (upgraded.value === undefined || !isRegular) return upgraded;
        value = compactObject(upgraded.value);
        if (login !== undefined) value = setPath(value, at("ssh"), login);
      }
      logins.set(loginSource, getFields(value)!.get("ssh")!);
      latest.set(schema, { members, value });
      return { value, diagnostics: [] };
    } catch (error) {
      if (error instanceof JsonSyntaxError) return upgradeState(type, schema, version, text);
      throw error;
    }
  };
}

function splitMembers(text: string): Members {
  const scanner = new JsonScanner(text);
  const members: Members[number][] = [];
  scanner.object((name) => members.push({ name, source: scanner.raw() }));
  scanner.finish();
  return members;
}

/**
 * Decodes an object from its differences to the previous one.
 *
 * @returns undefined if the object has to be decoded in full, which includes every invalid object
 */
function decodeDifferences(
  schema: ResourceSchema,
  previous: DecodedObject,
  members: Members,
  login: Value,
): Value | undefined {
  if (members.length !== previous.members.length) return undefined;
  const { layout, slots } = CompactEntries.from(getFields(previous.value)!);
  const values = slots.with(layout.positions.get("ssh")!, login);
  let hasSameType = true;
  for (const [i, { name, source }] of members.entries()) {
    if (name !== previous.members[i]!.name) return undefined;
    if (name === "ssh" || source === previous.members[i]!.source) continue;
    const attribute = Object.hasOwn(schema.attributes, name) ? schema.attributes[name] : undefined;
    if (attribute === undefined || attribute.writeOnly !== undefined) return undefined;
    const read = fromJson(parseJson(source), attribute.type);
    if (!("value" in read) || findValueError(attribute, read.value, []) !== undefined) return undefined;
    const slot = layout.positions.get(name)!;
    if (read.value.type !== values[slot]!.type) hasSameType = false;
    values[slot] = read.value;
  }
  const fields = new CompactEntries(layout, values);
  return hasSameType ? { type: previous.value.type, data: fields } : objectOfSchema(schema, fields);
}

/** The length in characters from which a member takes longer to decode than the rest of its object. */
const minLargeMemberLength = 10_000;

/**
 * Decodes a login without the large members of its object, such as the `files` of a tree. All hosts can then share those
 * values. Returns undefined if the object is invalid without them.
 */
function decodeLogin(schema: ResourceSchema, members: Members): Value | undefined {
  const texts = members
    .filter(({ name, source }) => name === "ssh" || source.length < minLargeMemberLength)
    .map(({ name, source }) => `${JSON.stringify(name)}:${source}`);
  const { value } = upgradeState("", schema, schema.version, `{${texts.join()}}`);
  return value && getFields(value)!.get("ssh");
}
