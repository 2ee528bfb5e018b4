/** @module Builds the shell code that makes a script copy the files that it overwrites or deletes. */

import { randomBytes } from "node:crypto";
import { trySyncFunction } from "../disk/sync-to-disk.ts";
import { lines, raw, type Script, script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import { walkFunctions } from "../walk/safe-walk.ts";
import { safetyCheckFunctions } from "../walk/safety-checks.ts";
import expiryLibrary from "./copy-expiry.sh";
import limitsLibrary from "./copy-limits.sh";
import locationLibrary from "./copy-location.sh";
import { copyStoreFunctions } from "./copy-store.ts";
import keepCopyLibrary from "./keep-copy.sh";
import packagedFileLibrary from "./packaged-file.sh";

/** The limits of one store on a host. */
export interface CopyLimits {
  readonly maxAgeMinutes: number;
  readonly maxBytes: number;
}

/** A request to copy the files that one script destroys. */
export interface CopyRequest {
  /** A copy for an `adoption` is never evicted, and the script fails without it. */
  readonly reason: "adoption" | "update" | "removal";
  /** The name of the step, or an empty string. */
  readonly step: string;
  /** Set if the files may hold secrets of the step. With `skip`, only those that every user can read are copied. */
  readonly secrets: "copy" | "skip" | undefined;
  readonly limits: CopyLimits;
  /** The files to copy before the script starts, each with the SHA-256 hash that makes its copy unnecessary. */
  readonly unlessIntact?: ReadonlyMap<string, string | undefined> | undefined;
}

const copyFunctions = registerLibrary(
  lines([
    copyStoreFunctions,
    trySyncFunction,
    ...[keepCopyLibrary, expiryLibrary, limitsLibrary, locationLibrary, packagedFileLibrary].map(raw),
  ]),
);

const runId = randomBytes(4).toString("hex");

/**
 * Returns the code that must precede a script. Its first line has the token, where `collectCopyReports` expects it.
 *
 * @param token a random word that identifies the reports of this script
 */
export const buildCopyPrelude = (
  { reason, step, secrets, limits, unlessIntact }: CopyRequest,
  token: string,
): Script => script`c3x_copy_token=${token}
c3x_copy_reason=${reason} c3x_copy_step=${step.replaceAll(/\p{Cc}/gu, " ")} c3x_copy_secrets=${secrets ?? ""}
c3x_copy_bytes=${limits.maxBytes} c3x_copy_run=${runId}
${lines([walkFunctions, safetyCheckFunctions, copyFunctions])}
${unlessIntact === undefined ? raw("") : copyChangedFiles(unlessIntact)}
`;

/** Returns a script that deletes the effective user's old copies. It cannot fail, print anything or change its shell. */
export const buildCopyExpiry = ({ maxAgeMinutes }: CopyLimits): Script => script`(
${lines([copyStoreFunctions, raw(expiryLibrary)])}
c3x_copy_minutes=${maxAgeMinutes}
c3x_expire_copies
) </dev/null >/dev/null 2>&1 || :`;

function copyChangedFiles(hashes: ReadonlyMap<string, string | undefined>): Script {
  const list = [...hashes].map(([path, sha256 = "-"]) => `${sha256}  ${path}`).join("\n");
  return script`c3x_list_changed_files ${list} | c3x_keep_listed_copies || exit 1`;
}
