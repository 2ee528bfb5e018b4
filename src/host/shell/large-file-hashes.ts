/**
 * @module Lets a host hash each version of a large file only once per run. An update reads the file for the plan, the
 * preflight check and the apply, and verifies the new file before and after the rename.
 *
 * Scripts report each hash with the file's inode, size and timestamps, and the session passes these pairs to later
 * scripts. Nothing is stored on the host or in the state, so every run reads the content at least once.
 */
import { randomBytes } from "node:crypto";
import largeFileHashLibrary from "./large-file-hashes.sh";
import { quote, raw, type Script } from "./script.ts";
import { registerLibrary } from "./shared-script-fragments.ts";

/** The size in bytes from which a file is large. Shell code recognises it as a size with eight digits. */
export const largeFileBytes = 10_000_000;

/** Defines `c3x_hash_large` and its helpers. The script must include `safetyCheckFunctions`. */
export const largeFileHashFunctions: Script = registerLibrary(raw(largeFileHashLibrary));

/** The number of hashes that are kept for one host. It limits the size of requests, whatever a host reports. */
const maxKnownHashes = 64;

/** Matches `VERSION=HASH`, and captures the nanoseconds of the change time. */
const reportFormat = /^[\d:. +-]{1,120}\/[\d: -]{1,30}\.(\d{9}) [+-]\d{4}=[0-9a-f]{64}$/;

/** Runs a built-in script with the known hashes, and returns its output without the reports of new ones. */
export type KnownHashExchange = <T extends { readonly stdout: Buffer }>(
  text: string,
  run: (text: string) => Promise<T>,
) => Promise<T>;

/** Creates the record of one host's hashes. Reports need a random token, because the output may quote a hostile file. */
export function createKnownHashExchange(): KnownHashExchange {
  let token: string | undefined;
  let known: readonly string[] = [];
  const record = (entry: string): void => {
    // If timestamps are in whole seconds, a second write could leave the version unchanged.
    const isPrecise = Number(reportFormat.exec(entry)?.[1]) > 0;
    if (isPrecise && !known.includes(entry)) known = [entry, ...known].slice(0, maxKnownHashes);
  };
  return (text, run) => {
    if (!text.includes("c3x_report_hash")) return run(text);
    token ??= randomBytes(8).toString("hex");
    const prefix = `\x1e${token}`;
    const entries = quote(known.map((entry) => `,${entry}`).join(""));
    return run(`c3x_hash_token=${token} c3x_known_hashes=${entries}\n${text}`).then((output) => {
      if (!output.stdout.includes(prefix)) return output;
      // Latin-1 maps each byte to one character and back.
      const rest = output.stdout
        .toString("latin1")
        .replace(new RegExp(`${prefix}([^\x1e]*)\x1e`, "g"), (_, entry) => {
          record(entry);
          return "";
        });
      return { ...output, stdout: Buffer.from(rest, "latin1") };
    });
  };
}
