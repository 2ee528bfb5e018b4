/** @module Hashes the files of an Ansible playbook or role. */

import { hash } from "node:crypto";
import type { AnsibleSources } from "../../host/shell/ansible-request.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFile } from "../../resources/framework/local-file.ts";
import type { LocalEntry } from "../../resources/framework/local-tree.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { inspectLocalFile } from "./inspect-local-file.ts";
import { scanDirectory } from "./scan-local-directory.ts";

type InputScan = (host: string | undefined) => LocalFile;

/** The scans that several hosts share, by the paths of their settings. */
export type AnsibleScans = Map<string, Promise<InputScan>>;

/** Returns one hash for the files of a playbook or role, once their paths are known. */
export function inspectAnsibleInputs(
  kind: Kind,
  fields: ReadonlyMap<string, Value>,
  scans: AnsibleScans,
): Promise<LocalFile> | undefined {
  const names = listFlaggedSettings(kind, "localInputs");
  if (names.length === 0 || isSkippedByCondition(fields)) return undefined;
  if (names.some((name) => isUnknown(fields.get(name)!))) return undefined;
  const entries = names.map((name) => [kind.schema.attributes[name]!.localInputs, fields.get(name)!.data]);
  const key = JSON.stringify(entries);
  if (!scans.has(key)) scans.set(key, scanInputs(Object.fromEntries(entries)));
  // A machine that the apply creates is not in a dynamic inventory yet.
  const hostSetting = listFlaggedSettings(kind, "fromHost").find(
    (name) => kind.schema.attributes[name]!.fromHost === "name",
  );
  const host = isWhollyKnown(fields.get("ssh")!) ? fields.get(hostSetting!)?.data : undefined;
  return scans.get(key)!.then((scan) => scan(typeof host === "string" ? host : undefined));
}

/** Hashes the inputs together. Their positions replace their paths, so that the hash is the same in every checkout. */
async function scanInputs(sources: AnsibleSources): Promise<InputScan> {
  const inputs = await (await import("../../host/ansible/list-inputs.ts")).listAnsibleInputs(sources);
  if (typeof inputs === "string") return () => ({ state: "unreadable", why: inputs });
  const hashes: string[] = [];
  for (const group of inputs.groups) {
    const entries: [string, LocalEntry][] = [];
    for (const [i, request] of group.entries()) {
      const file = await inspectLocalFile(request.path);
      if (file.state === "file")
        entries.push([`${i}`, { type: "file", sha256: file.sha256, executable: false }]);
      const tree = file.state === "file" ? { entries: [] } : await scanDirectory(request);
      if ("problem" in tree) return () => ({ state: "unreadable", why: tree.problem });
      // Git does not track directories, so those of a project differ between checkouts.
      for (const [name, entry] of tree.entries)
        if (entry.type !== "directory" || sources.playbook === null) entries.push([`${i}/${name}`, entry]);
    }
    hashes.push(hash("sha256", JSON.stringify(entries)));
  }
  const sha256 = hash("sha256", hashes.join());
  return (host) => {
    const why = host && inputs.explainExclusion(host);
    return why ? { state: "unreadable", why } : { state: "file", size: 0, sha256 };
  };
}
