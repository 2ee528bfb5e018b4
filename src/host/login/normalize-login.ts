/**
 * @module Converts the value of a resource's `ssh` argument to the value of an equivalent block, which is the form that
 * the core uses. Unlike a block, an argument can be unknown as a whole, and its list of jump hosts can be null.
 */
import { isEntries, withEntry } from "../../values/compact-entries.ts";
import { withMarks } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { isElements } from "../../values/nested-values.ts";
import { absentBlock, type BlockSchema, blockType, objectOfSchema } from "../../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, unknownValue, type Value } from "../../values/value.ts";
import { sshBlock } from "./schema.ts";

/** Returns a resource object whose `ssh` has the form of a block. If it already has, the object itself is returned. */
export function normalizeLogin(object: Value): Value {
  if (!isEntries(object.data)) return object;
  const login = object.data.get("ssh");
  if (login === undefined || hasBlockForm(login)) return object;
  return { ...object, data: withEntry(object.data, "ssh", toSshBlock(login)) };
}

function hasBlockForm(login: Value): boolean {
  const jumpHosts = getField(login, "bastion");
  if (jumpHosts === undefined) return !isUnknown(login);
  return isElements(jumpHosts.data)
    ? jumpHosts.data.every(({ data }) => isEntries(data))
    : !isNull(jumpHosts);
}

const toSshBlock = memoize((login: Value): Value => toBlockValue(login, sshBlock));

const getField = ({ data }: Value, name: string): Value | undefined =>
  isEntries(data) ? data.get(name) : undefined;

/**
 * Converts an object to the value of a block, and keeps its marks. Omitted settings are null. If the object is unknown,
 * every setting except the secrets is unknown.
 */
export function toBlockValue(from: Value, schema: BlockSchema): Value {
  const fields = new Map<string, Value>();
  for (const [name, { type, sensitive }] of Object.entries(schema.attributes)) {
    const missing = isUnknown(from) && !sensitive ? unknownValue : nullValue;
    fields.set(name, getField(from, name) ?? missing(type));
  }
  for (const [name, block] of Object.entries(schema.blocks)) {
    const list = isUnknown(from) ? from : (getField(from, name) ?? absentBlock(block));
    fields.set(name, withMarks(toBlockList(list, block), list.marks ?? []));
  }
  return withMarks(objectOfSchema(schema, fields), from.marks ?? []);
}

function toBlockList(list: Value, block: BlockSchema): Value {
  if (isUnknown(list)) return unknownValue(blockType(block));
  if (!isElements(list.data) || list.data.length === 0) return absentBlock(block);
  return { type: blockType(block), data: list.data.map((one) => toBlockValue(one, block)) };
}
