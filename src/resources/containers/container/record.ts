/**
 * @module The label in which a container carries what it was created from.
 *
 * Engines mix their defaults, the image's and `containers.conf` into what they report, differently in each version; guessing
 * which is which makes other tools create containers anew on every run. These settings cannot change during a container's life,
 * so a record made at its creation stays true. Values of variables are not in it.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";
import type { Container } from "./facts.ts";

const label = "conn3x.created-from";

const lists = [
  "command",
  "ports",
  "volumes",
  "networks",
  "options",
  "user",
  "labels",
  "environment",
  "secret_environment",
] as const;

/** The settings that a container was created with, each as a list: a map as its keys, `user` as one element or none. */
export type CreationRecord = Readonly<Record<(typeof lists)[number], readonly string[]>>;

/** `KEY=VALUE` for `--label`; encoded, since Podman 4 splits values at commas and quotes. */
export function recordLabel(want: PlainObject): string {
  const record = lists
    .map(
      (name) =>
        [
          name,
          [...stringsOf([want[name] ?? null].flat()), ...entriesOf(want[name]).map(([key]) => key)],
        ] as const,
    )
    .filter(([, words]) => words.length > 0);
  return `${label}=${Buffer.from(JSON.stringify(Object.fromEntries(record))).toString("base64url")}`;
}

/** @returns undefined for a container that somebody else created */
export function recordOf({ Config }: Container): CreationRecord | undefined {
  try {
    const record = JSON.parse(Buffer.from(Config.Labels?.[label] ?? "", "base64url").toString("utf8"));
    return Object.fromEntries(lists.map((name) => [name, stringsOf(record[name])])) as CreationRecord;
  } catch {
    return undefined;
  }
}
