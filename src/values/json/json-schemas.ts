/** @module The valibot schemas that the validators of JSON data share. */
import * as v from "valibot";
import { isJsonObject } from "./json-tree.ts";

export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

export const timestamp = v.pipe(
  v.string(),
  v.check((text) => !Number.isNaN(Date.parse(text))),
);

export const listOf = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

/** Unlike `v.record`, this rejects arrays and also checks keys such as `constructor`. */
export const mapOf = <Item>(key: v.GenericSchema<string>, item: v.GenericSchema<Item>) =>
  v.custom<Readonly<Record<string, Item>>>(
    (map) => isJsonObject(map) && v.is(v.array(v.tuple([key, item])), Object.entries(map)),
  );

/** Has the type `Known` but accepts any string, because a later version may have added values. */
export const openEnum = <Known extends string>() => v.custom<Known>((value) => typeof value === "string");

/** The type of the objects that a schema accepts. */
export type Infer<Schema extends v.GenericSchema> = Readonly<v.InferOutput<Schema>>;
