/** @module Describes where the kinds that write files keep their content. */

import { removeExtraSlashes } from "../../../values/host-path.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { fillPath } from "../../../values/schema/attribute-flags.ts";
import type { ResourceSchema } from "../../../values/schema/schema.ts";
import type { Value } from "../../../values/value.ts";

/** The attribute that is not null if a step has write-only content. */
export const secretContentFlag = "secret_intact";

/** The attributes that hold or verify the whole text of a file that a kind writes, such as a systemd unit. */
export const wholeTextAttributes = ["content", "rendered", "assembled"];

const contentAttributes = new Set([
  "content",
  "content_base64",
  "rendered",
  "sha256",
  "line",
  "value",
  "values",
]);

/** Checks whether an attribute reports the content of a step's file, a part of that content or its hash. */
export const isFileContent = (name: string): boolean => contentAttributes.has(name);

/** Returns the generated text, the local file and the SHA-256 of a step's whole file, as far as its settings have them. */
export function getContentOrigin({
  rendered,
  source,
  sha256,
}: PlainObject): Record<"text" | "localPath" | "digest", string | undefined> {
  const asString = (value: unknown) => (typeof value === "string" ? value : undefined);
  return { text: asString(rendered), localPath: asString(source), digest: asString(sha256) };
}

/** Checks whether a step overwrites its file, instead of renaming a new one. */
export const writesInPlace = (object: PlainObject): boolean => object.unsafe_write === true;

/** Checks whether the output of a step's `validate` command could quote a secret from another part of the file. */
export const hidesValidationOutput = (object: Value): boolean =>
  getFields(object)?.get("hide_validation_output")?.data === true;

/** Returns the files that a step may write: its `path`, and files such as `/etc/fstab` that its kind declares. */
export function listWrittenFiles(schema: ResourceSchema | undefined, object: Value): readonly string[] {
  const read = (name: string) => {
    const data = getFields(object)?.get(name)?.data;
    return typeof data === "string" ? data : null;
  };
  const derived = (schema?.paths ?? []).map((path) => fillPath(schema!, path, read)?.join(""));
  return [read("path"), ...derived].flatMap((path) => (path ? [removeExtraSlashes(path)] : []));
}
