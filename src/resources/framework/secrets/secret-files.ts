/** @module Derives the files that receive the secrets of a step from its operations and from the files that it reads. */

import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { resolveMode } from "../../../values/file-mode.ts";
import { removeExtraSlashes } from "../../../values/host-path.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toReadRequest } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";
import type { Operation, PutOperation } from "../operation.ts";
import { followsLastLink, getOwnPath, getPathTraits } from "../paths/path-traits.ts";
import { isPrivateFile, isPrivateMode } from "../plan-display.ts";
import type { TextFile } from "../text/text-file.ts";
import { createContentTest, listSecrets, type StepSecret } from "./step-secrets.ts";

/** A file that has a secret once its step is applied. */
export interface SecretFile {
  /** The path, or undefined for an unchanged world-readable file that the kind has read without naming it. */
  readonly path: string | undefined;
  readonly follow: boolean;
  readonly secret: StepSecret;
  /** The operation that writes the file, if there is one. */
  readonly put?: PutOperation | undefined;
  /** Whether an earlier apply has already written this secret to the host. */
  readonly isOnHost?: boolean;
}

/** A private key that a step copies from the controller. */
export interface CopiedKey {
  readonly setting: string;
  /** The destination on the host. */
  readonly path: string;
}

/** The input of {@link listSecretFiles}. */
export interface SecretWrites {
  readonly kind: StepKind;
  /** The settings as they are configured, including the result of `withSensitiveSettings`. */
  readonly config: PlainObject;
  readonly prior?: PlainObject | undefined;
  readonly facts: unknown;
  readonly operations: readonly Operation[];
  readonly copiedKeys: readonly CopiedKey[];
}

/** The shared settings that control how and where a step writes, and that are not written themselves. */
const optionSetting = /^(?:(?:\w+_)?(?:mode|owner|group)|validate|regexp|(?:insert_)?(?:after|before))$/;

/** Returns the files that receive a secret of a step, unless the configuration has chosen their mode. */
export function listSecretFiles(step: SecretWrites): readonly SecretFile[] {
  const { kind, config, operations, copiedKeys } = step;
  const secrets = listSecrets(kind, config).filter(({ setting }) => mayBeWritten(kind, setting));
  if (secrets.length + copiedKeys.length === 0 || hasChosenMode(config)) return [];
  const puts = new Map(
    operations.flatMap((one) => (one.do === "put" ? [[removeExtraSlashes(one.path), one] as const] : [])),
  );
  const follow = followsLastLink(kind.schema, config);
  const atPath = (path: string, secret: StepSecret): SecretFile => {
    const put = puts.get(path);
    return { path, follow: put?.follow ?? follow, secret, put };
  };
  const ownPath = getOwnPath(config);
  return [
    ...secrets.flatMap((secret) => {
      if (!isWholeContent(kind, secret.setting)) return findFilesWithSecret(step, secret, puts);
      return ownPath === undefined ? [] : [atPath(ownPath, secret)];
    }),
    ...copiedKeys
      .filter(({ path }) => !puts.has(path) || !isInClosedDirectory(step, path))
      .map(({ path, setting }) => atPath(path, { setting, hasPrivateKey: true })),
  ].filter(({ put }) => put?.mode === undefined || !isPrivateMode(put.mode));
}

/** Checks whether the value of a setting can become content, rather than naming its source or its destination. */
function mayBeWritten({ schema, settings }: StepKind, setting: string): boolean {
  const { hostPath, identity, localFile, localDirectory } = settings[setting]!;
  if (optionSetting.test(setting) || localFile || localDirectory) return false;
  return !hostPath || !(identity || getPathTraits(schema).delivers?.includes(setting));
}

/** Checks whether the settings choose a mode. A private `create_mode` does not count, because it has no effect on an existing file. */
export function hasChosenMode({ mode = null, file_mode = null, create_mode }: PlainObject): boolean {
  if (mode !== null || file_mode !== null) return true;
  return typeof create_mode === "string" && !isPrivateMode(resolveMode(create_mode) ?? 0);
}

/** Checks whether `directory_mode` closes the directory of a copied file. It does not apply to an existing `path`. */
function isInClosedDirectory({ config, facts }: SecretWrites, path: string): boolean {
  const { directory_mode: mode } = config;
  const bits = typeof mode === "string" ? resolveMode(mode, { kind: "directory" }) : undefined;
  if (bits === undefined || (bits & 0o001) !== 0) return false;
  return facts === undefined || posix.dirname(path) !== getOwnPath(config);
}

/** Checks whether a setting is declared to become the file at `path`. Its value may then be unknown or encoded. */
function isWholeContent({ schema, settings }: StepKind, setting: string): boolean {
  const { isFile, delivers } = getPathTraits(schema);
  if (!isFile || delivers === undefined) return false;
  // A kind that neither renders nor stores content, such as a download, only has the address of the content.
  const hasContent = "content" in settings || "rendered" in settings;
  return setting === "later_edits" || (hasContent && delivers.includes(setting));
}

/** Searches the new content of the written files, and the current content of the other files that the kind has read. */
function findFilesWithSecret(
  { kind, config, prior, facts }: SecretWrites,
  secret: StepSecret,
  puts: ReadonlyMap<string, PutOperation>,
): readonly SecretFile[] {
  const value = config[secret.setting]!;
  const holdsSecret = createContentTest(value);
  const read = listTextFiles(facts).filter(({ content }) => holdsSecret(content));
  const written = [...puts.values()].filter(
    ({ content }) => Buffer.isBuffer(content) && holdsSecret(content),
  );
  const kept = read.filter(({ content }) => !puts.values().some((put) => put.oldContent === content));
  // A kind that has a private file for this setting writes it nowhere else, so any other match is a coincidence.
  const hasPrivateFile =
    written.some(({ mode }) => mode !== undefined && isPrivateMode(mode)) ||
    kept.some(({ file }) => file !== undefined && isPrivateFile(file));
  if (hasPrivateFile) return [];
  const isOnHost = read.length > 0 && isDeepStrictEqual(value, prior?.[secret.setting]);
  if (written.length > 0)
    return written.map((put) => ({ path: put.path, follow: put.follow, secret, put, isOnHost }));
  if (kept.length === 0) return [];
  const named = Object.entries(kind.plan?.editedFiles?.(toReadRequest(kind, config, facts)) ?? {});
  const path = named.find(([, file]) => file.content === kept[0]!.content)?.[0];
  return [{ path, follow: true, secret }];
}

/** Returns the existing text files among the facts of a step, which are the facts themselves or their members. */
function listTextFiles(facts: unknown, depth = 2): readonly (TextFile & { readonly content: Buffer })[] {
  if (typeof facts !== "object" || facts === null || Buffer.isBuffer(facts)) return [];
  const { content, file } = facts as TextFile;
  const own = Buffer.isBuffer(content) && file !== undefined ? [{ content, file }] : [];
  return depth === 0
    ? own
    : [...own, ...Object.values(facts).flatMap((one) => listTextFiles(one, depth - 1))];
}
