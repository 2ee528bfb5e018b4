/**
 * @module The label in which a container carries what it was created from.
 *
 * Engines mix their defaults, the image's and `containers.conf` into what they report, differently in each version; guessing
 * which is which makes other tools create containers anew on every run. These settings cannot change during a container's life,
 * so a record made at its creation stays true. Values of variables are not in it.
 */

import { type Desired, knownEntries, knownStrings } from "../../framework/index.ts";
import type { Container } from "./facts.ts";
import type { ContainerSettings } from "./schema.ts";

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

/** Tells `user = ""` from an unset `user`. The label differs between them, and a changed label would restart a quadlet. */
export type UserExplicitness = { readonly isUserSet: boolean };

/** The settings of a container that is being created. */
export type ContainerSpec = Desired<ContainerSettings> & UserExplicitness;

/** Returns `KEY=VALUE` for `--label`. The value is encoded because Podman 4 splits values at commas and quotes. */
export function recordLabel(spec: Pick<ContainerSpec, (typeof lists)[number] | "isUserSet">): string {
  const words = (name: (typeof lists)[number]): readonly string[] => {
    if (name === "user") return spec.isUserSet ? [spec.user] : [];
    return [...knownStrings(spec[name]), ...knownEntries(spec[name]).map(([key]) => key)];
  };
  const record = lists.map((name) => [name, words(name)] as const).filter(([, list]) => list.length > 0);
  return `${label}=${Buffer.from(JSON.stringify(Object.fromEntries(record))).toString("base64url")}`;
}

/** @returns undefined for a container that somebody else created */
export function recordOf({ Config }: Container): CreationRecord | undefined {
  try {
    const record = JSON.parse(Buffer.from(Config.Labels?.[label] ?? "", "base64url").toString("utf8"));
    return Object.fromEntries(lists.map((name) => [name, knownStrings(record[name])])) as CreationRecord;
  } catch {
    return undefined;
  }
}
