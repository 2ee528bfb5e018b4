/** @module Converts the names of hosts and of their files to names that are safe in a local directory. */
import { isUtf8 } from "node:buffer";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { TargetHost } from "../../engine/index.ts";

const percentEncode = (bytes: Buffer): string => bytes.toString("hex").toUpperCase().replace(/../g, "%$&");

/**
 * Returns the local name for one component of a host's path. Control characters, invisible characters and the non-ASCII
 * bytes of a name that is not UTF-8 are percent-encoded, so that listing the copy cannot control a terminal.
 */
export function toLocalName(name: Buffer): string {
  // Git would run commands from a copied .git/config (core.fsmonitor) when a shell prompt or an editor calls it.
  if (/^\.git$/i.test(name.toString("latin1"))) return `%2E${name.subarray(1)}`;
  // Git treats any directory with HEAD, objects and refs as a repository, and would read its config in the same way.
  if (/^head$/i.test(name.toString("latin1")))
    return `${percentEncode(name.subarray(0, 1))}${name.subarray(1)}`;
  const encoding = isUtf8(name) ? "utf8" : "latin1";
  return name.toString(encoding).replace(/[^ -~]/gu, (character) => {
    const isSafe = encoding === "utf8" && sanitizeLine(character) === character && !/\p{Cf}/u.test(character);
    return isSafe ? character : percentEncode(Buffer.from(character, encoding));
  });
}

/** Percent-encodes a leading dot and all unusual characters. Different names always give different results. */
const toFolderName = (name: string): string =>
  name.replace(/^\.|[^\w.:-]/gu, (character) => percentEncode(Buffer.from(character)));

/**
 * Returns the name of each host's folder. If circuits use one name for different machines, each of these folders is
 * named `HOST@CIRCUIT`.
 */
export function nameHostFolders(hosts: readonly TargetHost[]): ReadonlyMap<TargetHost, string> {
  const byName = Map.groupBy(hosts, ({ host }) => host);
  return new Map(
    hosts.map((target) => {
      const { host, circuit } = target;
      const parts = byName.get(host)!.length === 1 ? [host] : [host, circuit];
      return [target, parts.map(toFolderName).join("@")];
    }),
  );
}
