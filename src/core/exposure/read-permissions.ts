/** @module Reads whether every user of a host can reach and read a file. */

import { lines, script, tidy } from "../../host/shell/script.ts";
import { walkFunctions } from "../../host/shell/walk/safe-walk.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { type FactQuery, getFacts, ResponseError } from "../../resources/framework/fact-query.ts";
import type { SecretFile } from "../../resources/framework/secrets/secret-files.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { ProviderContext } from "../provider-context.ts";

/** The permissions of a path. */
export interface FilePermissions {
  /** The mode, or undefined if there is no regular file. */
  readonly mode: number | undefined;
  /** Whether every user can enter all existing directories above the path. */
  readonly isReachable: boolean;
}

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

/** Reads the permissions of a file. If they cannot be read, the file counts as world-readable. */
export async function readPermissions(
  { facts }: Pick<ProviderContext, "facts">,
  session: ReadOnlySession,
  { path, follow }: SecretFile,
): Promise<FilePermissions> {
  if (path === undefined) return { mode: 0o644, isReachable: true };
  const reader = { type: "permissions", read: { query } };
  const found = await facts.read(session, reader, { path, follow }, "plan_check");
  const [mode = 0o644, ...directories] = getFacts(found) ?? [];
  return {
    mode: Number.isNaN(mode) ? undefined : mode,
    isReachable: directories.every((bits) => (bits & 0o001) !== 0),
  };
}
