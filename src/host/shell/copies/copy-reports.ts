/**
 * @module Parses the reports of `c3x_keep_copy`. They share their stream with the output of other programs, so a report
 * without the script's random token is ignored.
 */

import { copyIdFormat } from "./copy-store.ts";

const outcomes = [
  "copied",
  // The store would exceed its maximum size.
  "limit",
  // The store could not be written, for example because the disk is full.
  "unwritable",
  // The copy must stay on the file system of the original, which could not be written.
  "confined",
  // The original could not be read safely.
  "unreadable",
] as const;

/** The result of one attempt to copy a file. */
export interface CopyReport {
  readonly outcome: (typeof outcomes)[number];
  readonly path: string;
  /** The ID of the copy, which is only meaningful for `copied`. */
  readonly id: string;
  /** The store, which is not meaningful for `unreadable`. */
  readonly directory: string;
}

interface ScriptOutput {
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

/**
 * Runs a script, and returns its output without the reports of copies.
 *
 * @param reports receives the reports under the script's token, if the script begins with `buildCopyPrelude`
 */
export async function collectCopyReports<T extends ScriptOutput>(
  text: string,
  reports: Map<string, CopyReport[]>,
  run: () => Promise<T>,
): Promise<T> {
  const token = /^c3x_copy_token=(\w+)\n/.exec(text)?.[1];
  if (token === undefined) return run();
  const output = await run();
  const format = new RegExp(`\x1ecopy=${token} (\\w+) (\\S+) (\\S+) ([^\x1e]*)\x1e`, "g");
  const take = (bytes: Buffer): Buffer => {
    // Latin-1 maps each byte to one character and back.
    const rest = bytes.toString("latin1").replace(format, (_, word, id, store, original) => {
      const outcome = outcomes.find((one) => one === word);
      const isValid = outcome !== undefined && (outcome !== "copied" || copyIdFormat.test(id));
      if (isValid)
        reports
          .getOrInsert(token, [])
          .push({ outcome, id, directory: decode(store), path: decode(original) });
      return "";
    });
    return Buffer.from(rest, "latin1");
  };
  // A terminal merges the two streams.
  return { ...output, stdout: take(output.stdout), stderr: take(output.stderr) };
}

const decode = (bytes: string): string => Buffer.from(bytes, "latin1").toString("utf8");
