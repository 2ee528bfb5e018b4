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

/** One member of a JSON object. */
interface Member {
  readonly name: string;
  /** The source text from the end of the previous value to the start of this one. */
  readonly prefix: string;
  /** The prefix, followed by the source text of the value. */
  readonly text: string;
}

/** A valid stored object together with its source text. */
interface DecodedObject {
  readonly members: readonly Member[];
  /** The source text after the last value. */
  readonly suffix: string;
  readonly value: Value;
}

/** The decoded `ssh` blocks, by the source text of the member. */
type Logins = Map<string, Value>;

/** Creates a function that returns the same results as {@link upgradeState}, but shares equal values between them. */
export function createStateUpgrader(): typeof upgradeState {
  const getLogins = memoize((_: BlockSchema): Logins => new Map());
  const latest = new Map<ResourceSchema, DecodedObject>();
  return (type, schema, version, text) => {
    const { ssh } = schema.blocks;
    if (ssh === undefined || version !== schema.version || !isCachingEnabled())
      return upgradeState(type, schema, version, text);
    const previous = latest.get(schema);
    let decoded = previous && decodeDifferences(schema, previous, text, getLogins(ssh));
    if (decoded === undefined) {
      const upgraded = upgradeState(type, schema, version, text);
      decoded = upgraded.value && splitMembers(text, upgraded.value, getLogins(ssh));
      if (decoded === undefined) return upgraded;
    }
    latest.set(schema, decoded);
    return { value: decoded.value, diagnostics: [] };
  };
}

const getLoginKey = ({ prefix, text }: Member): string => text.slice(prefix.length);

/** Records the members and the login of a valid object. Returns undefined if it has two members with one name. */
function splitMembers(text: string, value: Value, logins: Logins): DecodedObject | undefined {
  const scanner = new JsonScanner(text);
  const members: Member[] = [];
  let end = 0;
  let loginText = "";
  scanner.object((name) => {
    const prefix = text.slice(end, scanner.position);
    scanner.skip();
    const member = { name, prefix, text: text.slice(end, scanner.end) };
    members.push(member);
    if (name === "ssh") loginText = getLoginKey(member);
    end = scanner.end;
  });
  if (new Set(members.map(({ name }) => name)).size < members.length) return undefined;
  const login = logins.get(loginText) ?? getFields(value)!.get("ssh")!;
  logins.set(loginText, login);
  return { members, suffix: text.slice(end), value: setPath(compactObject(value), at("ssh"), login) };
}

/**
 * Decodes an object from its differences to the previous one.
 *
 * @returns undefined if the object has to be decoded in full, which includes every invalid object
 */
function decodeDifferences(
  schema: ResourceSchema,
  previous: DecodedObject,
  text: string,
  logins: Logins,
): DecodedObject | undefined {
  const { layout, slots } = CompactEntries.from(getFields(previous.value)!);
  const values = slots.slice();
  const members: Member[] = [];
  let position = 0;
  let loginText = "";
  let hasSameType = true;
  for (const old of previous.members) {
    const member = readMember(text, position, old);
    if (member === undefined) return undefined;
    const { name } = member;
    members.push(member);
    position += member.text.length;
    if (name === "ssh") loginText = getLoginKey(member);
    else if (member !== old) {
      const value = decodeAttribute(schema, member);
      if (value === undefined) return undefined;
      const slot = layout.positions.get(name)!;
      hasSameType &&= value.type === values[slot]!.type;
      values[slot] = value;
    }
  }
  const login = logins.get(loginText) ?? decodeLogin(schema, members, loginText, logins);
  if (login === undefined || text.slice(position) !== previous.suffix) return undefined;
  values[layout.positions.get("ssh")!] = login;
  const fields = new CompactEntries(layout, values);
  const value = hasSameType ? { type: previous.value.type, data: fields } : objectOfSchema(schema, fields);
  return { members, suffix: previous.suffix, value };
}

/** The length in characters from which a member takes longer to decode than the rest of its object. */
const minLargeMemberLength = 10_000;

/**
 * Decodes and records a new login without the large members of its object, such as the `files` of a tree. All hosts can
 * then share those values. Returns undefined if the object is invalid without them.
 */
function decodeLogin(
  schema: ResourceSchema,
  members: readonly Member[],
  loginText: string,
  logins: Logins,
): Value | undefined {
  const texts = members.map(({ name, prefix, text }) =>
    name === "ssh" || text.length < minLargeMemberLength ? text : `${prefix}null`,
  );
  const { value } = upgradeState("", schema, schema.version, `${texts.join("")}}`);
  const login = value && getFields(value)!.get("ssh");
  if (login !== undefined) logins.set(loginText, login);
  return login;
}

/** Reads the member at a position if it has the name of `old`. Returns `old` itself if its value is also the same. */
function readMember(text: string, position: number, old: Member): Member | undefined {
  if (text.slice(position, position + old.text.length) === old.text) return old;
  const { name, prefix } = old;
  const start = position + prefix.length;
  if (text.slice(position, start) !== prefix) return undefined;
  const scanner = new JsonScanner(text.slice(start));
  try {
    scanner.skip();
  } catch (error) {
    if (error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
  return { name, prefix, text: text.slice(position, start + scanner.end) };
}

/** Returns the value of a member, or undefined if it is invalid or cannot be decoded without the other members. */
function decodeAttribute(schema: ResourceSchema, { name, prefix, text }: Member): Value | undefined {
  const attribute = Object.hasOwn(schema.attributes, name) ? schema.attributes[name] : undefined;
  if (attribute === undefined || attribute.writeOnly !== undefined) return undefined;
  try {
    const read = fromJson(parseJson(text.slice(prefix.length)), attribute.type);
    return "value" in read && findValueError(attribute, read.value, []) === undefined
      ? read.value
      : undefined;
  } catch (error) {
    if (error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
}
