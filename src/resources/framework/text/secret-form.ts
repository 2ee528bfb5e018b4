/**
 * @module Gives a kind that edits part of a file a write-only form of its value, such as `secret_line` for `line`.
 *
 * The kind's hooks receive the secret as the value of the regular setting, so they edit the file as usual. A refresh and a
 * removal have no configuration. There the regular setting is null, and the core compares the values that
 * `read.secret` finds on the host with a salted hash.
 */
import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { MaybeUnknown, Plain, PlainObject } from "../../../values/plain-data.ts";
import type { SecretForm } from "../../../values/schema/attribute-flags.ts";
import { bool } from "../../../values/schema/schema.ts";
import type { PathFacts } from "../paths/path-facts.ts";
import { matchesPrincipal } from "../paths/settings.ts";
import type { PlanContext } from "../plan-context.ts";
import { warningAt } from "../setting-diagnostics.ts";
import type { TextFile } from "./text-file.ts";

/**
 * Returns the options of the write-only form of a setting. The regular setting must be in the `oneOf` group that has its
 * own name, and the kind must also declare {@link secretIntact} as `secret_intact`.
 *
 * @param notes sentences to append to the description
 */
export const secretForm = (regular: string, notes = "") =>
  ({
    optional: true,
    sensitive: true,
    writeOnly: "secret_intact",
    secretFormOf: regular,
    oneOf: regular,
    description: `The write-only form of \`${regular}\`, which accepts ephemeral values. The state stores only a salted scrypt hash of it. A file that the step creates gets mode \`0600\` by default.${notes}`,
  }) as const;

/** Declares the attribute `secret_intact`, which reports the drift of a {@link secretForm}. */
export const secretIntact = <const N extends string>(secret: N) =>
  bool({
    computed: true,
    observed: true,
    follows: [secret],
    description: `Whether the file still contains the \`${secret}\` that Conn3x wrote. It is null if \`${secret}\` is not set.`,
  });

/** The settings of a step whose kind may have a secret form. */
export type SecretFormSettings = { readonly secret_intact?: MaybeUnknown<boolean> | null };

/** Checks whether a planned or stored step uses the secret form of its value. */
export const usesSecretForm = ({ secret_intact: intact = null }: SecretFormSettings): boolean =>
  intact !== null;

/** Checks whether a step writes a secret to a file that other users can replace. */
export const isSharedSecret = (desired: PlainObject, facts: unknown): boolean =>
  usesSecretForm(desired) && (facts as Partial<PathFacts> | undefined)?.shared === true;

/** Checks whether the plan has taken the owner from the host, because the configuration sets none. */
export const hasAdoptedOwner = (config: PlainObject, desired: PlainObject): boolean =>
  config.owner === null && desired.owner !== null;

/** Returns the mode for a file that a step creates, or undefined for the usual default. */
export const getDefaultCreateMode = (settings: SecretFormSettings): string | undefined =>
  usesSecretForm(settings) ? "0600" : undefined;

/**
 * Removes the host's value from the attributes that a kind has read, for each secret form that is in use. If the secret
 * is available, the result of the comparison is reported in the form's flag instead.
 */
export function withholdSecrets(
  forms: readonly SecretForm[],
  object: PlainObject,
  observed: PlainObject,
): PlainObject {
  const result: Record<string, Plain> = { ...observed };
  for (const { name, intact, regular } of forms) {
    const secret = object[name] ?? null;
    if (secret !== null) result[intact] = isDeepStrictEqual(observed[regular] ?? secret, secret);
    if ((result[intact] ?? null) !== null) result[regular] = null;
  }
  return result;
}

/**
 * Returns a warning if an adopted file with a secret belongs to an untrusted user or group.
 *
 * @param setting the setting that names the owner, which the step does not set. It is undefined if the kind has none.
 */
export function warnAboutSecretOwner(
  path: string,
  file: Pick<PathFacts, "uid" | "owner"> | undefined,
  setting: string | undefined,
  context: PlanContext | undefined,
): readonly Diagnostic[] {
  if (file === undefined || context?.mayBeTrusted?.(file.owner) !== false) return [];
  const user = file.owner === "UNKNOWN" ? file.uid : file.owner;
  const reader = setting === "group" ? `group ${user}, whose members` : `user ${user}, who`;
  const advice = setting === undefined ? 'remove "create"' : `set ${setting} = "${user}"`;
  const detail = `${path} already exists and belongs to the ${reader} can therefore read the secret. If that is intended, ${advice}. Otherwise, delete the file before you apply.`;
  return [warningAt("path", "secret-in-foreign-file", "Secret is in another user's file", detail)];
}

/** Warns if writing a secret has taken a file from a user or group that the plan did not name, such as a service's. */
export function warnAboutLostAccess(desired: PlainObject, before: unknown, after: unknown): Diagnostic[] {
  if (!isSharedSecret(desired, before)) return [];
  const [old, now] = [before, after] as [PathFacts, PathFacts];
  const lostOwner = desired.owner === null && old.uid !== 0 && old.uid !== now.uid;
  const lostGroup =
    desired.mode === null && (old.mode & ~now.mode & 0o044) === 0o040 && old.group !== now.owner;
  if (!lostOwner && !lostGroup) return [];
  const advice = lostOwner ? `owner = "${old.owner}"` : `group = "${old.group}" and mode = "0640"`;
  const detail = `${desired.path} belonged to ${old.owner}:${old.group}. Another user could have planted it, so Conn3x replaced it with a file that belongs to ${now.owner}:${now.group}. If the previous ${lostOwner ? "owner" : "group"} must read the secret, set ${advice} and apply again.`;
  return [warningAt("path", "secret-access-revoked", "User or group lost access to a secret file", detail)];
}

/** The part of a `CheckRequest` that {@link warnAboutEditedFileOwner} reads. */
export interface SecretEditCheck {
  readonly planned: SecretFormSettings & { readonly create?: unknown; readonly create_owner?: unknown };
  readonly prior?: SecretFormSettings | undefined;
  readonly facts: TextFile;
  readonly context?: PlanContext | undefined;
}

/** Warns before the first secret of an edit goes to a file that the step would have created for someone else. */
export function warnAboutEditedFileOwner(
  path: string,
  { planned, prior = {}, facts: { file }, context }: SecretEditCheck,
): readonly Diagnostic[] {
  if (file === undefined || planned.create !== true || !usesSecretForm(planned) || usesSecretForm(prior))
    return [];
  const isNamed = matchesPrincipal(String(planned.create_owner), file.owner, file.uid);
  const setting = "create_owner" in planned ? "create_owner" : undefined;
  return isNamed ? [] : warnAboutSecretOwner(path, file, setting, context);
}
