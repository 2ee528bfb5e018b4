/** @module Finds the files with grants that a step writes or edits. It uses the step's claims, so it works for every kind. */

import { hash } from "node:crypto";
import { addsFilePart, type Claim, getConfiguredKey, getFilePartText } from "../../model/claim.ts";
import { getFileKey, getKeyPath, getProperty, isSameKey, pathKey } from "../../model/key.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { findGrantFormat, type GrantFormat } from "../../resources/framework/sensitive-paths.ts";
import { getContentOrigin, secretContentFlag } from "../../resources/framework/text/file-content.ts";
import { parseGrantFile, type Statement } from "../../resources/index.ts";
import { normalizePath } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { listManagedPaths } from "../path-rule/list-managed-paths.ts";

/** The content that one step declares in a file with authorized keys, sudo rules or doas rules. */
export interface GrantFile {
  /** The path as the step spells it. */
  readonly path: string;
  readonly format: GrantFormat;
  readonly followsLinks: boolean;
  /** Whether the step writes the whole file, and not only some entries. */
  readonly isWhole: boolean;
  /** The SHA-256 of the whole file, if the step's settings include it. */
  readonly sha256: string | undefined;
  /** The declared statements, or undefined if the settings do not include the text, as for a download or a secret. */
  readonly statements: readonly Statement[] | undefined;
}

/** Optional sources of information about a step. See `ClaimsRequest`. */
interface GrantFileOptions {
  readonly realNames?: RealNames | undefined;
  readonly readLocalFile?: (path: string) => Buffer | undefined;
}

/** Returns the files with grants to which a step adds content. */
export function listGrantFiles(
  kind: StepKind,
  object: PlainObject,
  options: GrantFileOptions = {},
): readonly GrantFile[] {
  // Building the claims is expensive, and few steps have such a file.
  const { fills } = getPathTraits(kind.schema);
  const mayHaveGrants =
    kind.removal?.revokes !== undefined ||
    listManagedPaths(kind.schema, object).some((path) => fills || findGrantFormat(normalizePath(path)));
  if (!mayHaveGrants) return [];
  const declared =
    kind.occupies.claims?.({ ...toObjectRequest(kind, object), realNames: undefined, ...options }) ?? [];
  const claims = declared.flatMap((claim) => [claim, ...listGrantEntries(claim)]);
  const writers = claims.filter((claim) => addsFilePart(claim) || writesWholeFile(claim));
  return [...Map.groupBy(writers, getPath)].flatMap(([path, own]): GrantFile | [] => {
    const format = findGrantFormat(path);
    if (format === undefined) return [];
    const fileKey = getFileKey(own[0]!.key);
    const followsLinks = claims.some(
      (claim) => claim.followsLinks && isSameKey(getFileKey(claim.key), fileKey),
    );
    const whole = own.find(writesWholeFile);
    const sha256 = whole && [whole.value, getContentOrigin(object).digest].find(isSha256);
    const texts = whole ? findWholeText(whole, object, sha256, options) : listPartTexts(own, object);
    const statements = texts?.flatMap((text) => listStatements({ format, path }, text));
    return { path, format, followsLinks, isWhole: whole !== undefined, sha256, statements };
  });
}

/** Returns the statements in the content of a file. */
export const listStatements = (
  { format, path }: Pick<GrantFile, "format" | "path">,
  content: Buffer,
): readonly Statement[] => parseGrantFile(format, path, content).flatMap(({ statements }) => statements);

/** Checks whether a file has a declared grant, or may have one. */
export const mayHaveGrant = ({ statements }: GrantFile): boolean =>
  statements?.some(({ grant }) => grant !== undefined) ?? true;

const getPath = (claim: Claim): string => normalizePath(getKeyPath(getConfiguredKey(claim)) ?? "/");

const writesWholeFile = ({ key, role }: Claim): boolean =>
  getProperty(key) === "content" && (role === "sets" || role === "delivers");

const isSha256 = (value: unknown): value is string =>
  typeof value === "string" && /^[\da-f]{64}$/.test(value);

/** Returns the claims on those entries of a delivered directory that can have grants. */
function listGrantEntries(claim: Claim): readonly Claim[] {
  const { entries } = claim;
  if (entries === undefined) return [];
  const directory = getPath(claim);
  return entries.list().flatMap((name) => {
    const path = normalizePath(`${directory}/${name}`);
    return findGrantFormat(path) ? entries.claim(name, pathKey(path)) : [];
  });
}

/** A file on the controller may have changed since the apply, so it only counts if it has the stored hash. */
function findWholeText(
  claim: Claim,
  object: PlainObject,
  sha256: string | undefined,
  { readLocalFile }: GrantFileOptions,
): readonly Buffer[] | undefined {
  const { text: rendered, localPath } = getContentOrigin(object);
  if (rendered !== undefined) return [Buffer.from(rendered)];
  if (sha256 === undefined) {
    const text = getFilePartText(claim);
    return text && [text];
  }
  const hasHash = (text: Buffer | undefined): text is Buffer =>
    text !== undefined && hash("sha256", text) === sha256;
  const claimed = claim.edit?.(Buffer.alloc(0));
  if (hasHash(claimed)) return [claimed];
  const local = localPath === undefined ? undefined : readLocalFile?.(localPath);
  return hasHash(local) ? [local] : undefined;
}

function listPartTexts(claims: readonly Claim[], object: PlainObject): readonly Buffer[] | undefined {
  const texts = claims.flatMap((claim) => getFilePartText(claim) ?? []);
  const isSecret = typeof object[secretContentFlag] === "boolean";
  return isSecret && texts.length === 0 ? undefined : texts;
}
