/** @module Checks whether the file of a new step came with its host, so that it is no trace of an apply (rule C18). */

import { lines, script, tidy } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { type FactQuery, getFacts, ResponseError } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { mayBeStockFile } from "../guards/kind-safeguards.ts";
import type { ProviderContext } from "../provider-context.ts";

/** The files that an installer or cloud-init writes after the machine ID. */
const provisionedFiles: ReadonlySet<string> = new Set([
  "/etc/hostname",
  "/etc/hosts",
  "/etc/mailname",
  "/etc/resolv.conf",
  "/etc/timezone",
]);

/**
 * Checks whether a file is older than the machine ID, which is written during the installation or the first boot
 * (machine-id(5)). That holds for the files of an image, and for those of older packages, which keep their build time.
 */
const query: FactQuery<boolean> = {
  subject: ({ path }) => String(path),
  buildScript: (paths) =>
    tidy(
      lines(
        paths.map(
          (
            path,
          ) => script`# shellcheck disable=SC3013 # The -ot test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
if [ ${path} -ot /etc/machine-id ]; then echo y; else echo n; fi`,
        ),
      ),
    ),
  parse(stdout, paths) {
    const rows = stdout.toString().split("\n").slice(0, -1);
    if (rows.length !== paths.length) throw new ResponseError("has no readable modification time");
    return rows.map((row) => ({ state: "present", facts: row === "y" }));
  },
};

/**
 * Checks whether a step manages a file that a fresh host already has. The result is meaningful only if the file exists.
 * The query shares its round trip with the other reads of the same tick.
 *
 * @throws HostError if the host cannot be queried
 */
export async function isStockFile(
  { facts }: ProviderContext,
  session: ReadOnlySession,
  kind: StepKind,
  { path }: PlainObject,
): Promise<boolean> {
  if (!mayBeStockFile(kind) || typeof path !== "string") return false;
  if (provisionedFiles.has(path)) return true;
  const found = await facts.read(session, { type: "file_age", read: { query } }, { path }, "plan_check");
  return getFacts(found) === true;
}
