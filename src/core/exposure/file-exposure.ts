/** @module Checks whether every user of a host can read the file to which a step writes a secret. */

import { lines, script, tidy } from "../../host/shell/script.ts";
import { walkFunctions } from "../../host/shell/walk/safe-walk.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { type FactQuery, getFacts, ResponseError } from "../../resources/framework/fact-query.ts";
import { createIsSensitive, toConfigRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { isPrivateMode } from "../../resources/framework/plan-display.ts";
import { asRefusal } from "../../resources/framework/setting-diagnostics.ts";
import type { SecretFile } from "../../resources/framework/text/secret-exposure.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ProviderContext } from "../provider-context.ts";

/** A secret file that other users can reach. `mode` is undefined if the file does not exist. */
export type FileExposure = SecretFile & { readonly mode: number | undefined };

/** Reads the mode of a file, which is NaN if it is missing, followed by the modes of the existing directories above it. */
const query: FactQuery<readonly number[], readonly [path: string, follow: string]> = {
  subject: ({ path, follow }) => [removeExtraSlashes(String(path)), follow ? "y" : "n"],
  buildScript: (subjects) =>
    tidy(
      lines([
        walkFunctions,
        ...subjects.map(
          (
            subject,
          ) => script`# shellcheck disable=SC2046,SC2086 # The modes and the ancestors are lists of words.
(c3x_cd_parent ${subject} && [ -f "./$c3x_name" ] && [ ! -L "./$c3x_name" ] &&
  m=$(c3x_stat "$c3x_f_perms" "./$c3x_name") || m=-
  c3x_enter "$c3x_reached" || c3x_enter ""; echo $m $(c3x_stat "$c3x_f_perms" $c3x_ancestors))`,
        ),
      ]),
    ),
  parse(stdout, subjects) {
    const rows = stdout.toString().split("\n").slice(0, -1);
    if (rows.length !== subjects.length) throw new ResponseError("has no readable permissions");
    return rows.map((row) => ({ state: "present", facts: row.split(" ").map((m) => Number.parseInt(m, 8)) }));
  },
};

/**
 * Returns the file to which a step writes a secret, unless a directory above it is closed to other users. A step without
 * such a file causes no query.
 *
 * @param config the configured settings, including the result of `withSensitiveSettings`
 */
export async function readFileExposure(
  { facts }: ProviderContext,
  session: ReadOnlySession,
  kind: StepKind,
  config: PlainObject,
): Promise<FileExposure | undefined> {
  const file = kind.secretFile?.({
    ...toConfigRequest(kind, config),
    isSensitive: createIsSensitive(config),
  });
  if (file === undefined) return undefined;
  const subject = { path: file.path, follow: file.follow };
  const found = await facts.read(session, { type: "permissions", read: { query } }, subject, "plan_check");
  // A file whose permissions cannot be read counts as world-readable.
  const [mode = 0o644, ...directories] = getFacts(found) ?? [];
  if (directories.some((bits) => (bits & 0o001) === 0)) return undefined;
  return { ...file, mode: Number.isNaN(mode) ? undefined : mode };
}

/** Checks whether the file is world-readable after the operations, or after the step if they are not known yet. */
export function isExposed(
  { mode, createsReadable }: FileExposure,
  operations?: readonly Operation[],
): boolean {
  const bits = operations?.find((one) => one.do === "put")?.mode ?? mode;
  return bits === undefined ? createsReadable : !isPrivateMode(bits);
}

/** Replaces the operations with a refusal if they write a secret to a world-readable file. */
export const refuseExposure = (
  file: FileExposure | undefined,
  operations: readonly Operation[],
): readonly Operation[] =>
  file && operations.some((one) => one.do === "put") && isExposed(file, operations)
    ? [asRefusal(file.error)]
    : operations;
