/** @module Hashes the files and environment variables of an Ansible playbook or role, and compares them with those of its last run. */

import { hash } from "node:crypto";
import { basename, join, relative } from "node:path";
import type { AnsibleSources } from "../../host/shell/ansible-request.ts";
import { resolvePath } from "../../platform/files/resolve-path.ts";
import type { AnsibleOutcome } from "../../resources/framework/ansible-result.ts";
import { listFlaggedSettings, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFile, ProjectChanges, StoredInputs } from "../../resources/framework/local-file.ts";
import type { LocalEntry } from "../../resources/framework/local-tree.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { memoize, memoizeByString } from "../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { hashOtherInputs, listEntries, selectOtherInputs, splitOtherInputs } from "./other-ansible-inputs.ts";

type InspectedProject =
  | Extract<LocalFile, { state: "unreadable" }>
  | (Extract<LocalFile, { state: "file" }> & {
      readonly project: ProjectChanges;
      /** Selects and hashes the inputs of a finished run that `sha256` does not cover. */
      recordInputs(
        inputs: readonly string[],
      ): Promise<Pick<AnsibleOutcome, "otherInputs" | "otherInputsHash">>;
    });

type InputScan = (host: string | undefined, stored: StoredInputs | undefined) => Promise<InspectedProject>;

/** The scans that several hosts share, by the paths of their settings. */
export type AnsibleScans = Map<string, Promise<InputScan>>;

/** Returns one hash for the files of a playbook or role, and their changes since `prior`, once their paths are known. */
export function inspectAnsibleInputs(
  kind: Kind,
  object: Value,
  prior: Value,
  scans: AnsibleScans,
): Promise<InspectedProject> | undefined {
  const names = listFlaggedSettings(kind, "localInputs");
  const fields = getFields(object)!;
  if (names.length === 0 || isSkippedByCondition(fields)) return undefined;
  if (names.some((name) => isUnknown(fields.get(name)!))) return undefined;
  const entries = names.map((name) => [kind.schema.attributes[name]!.localInputs, fields.get(name)!.data]);
  const key = JSON.stringify(entries);
  const scanning = scans.getOrInsertComputed(key, () => scanInputs(Object.fromEntries(entries)));
  // A machine that the apply creates is not in a dynamic inventory yet.
  const hostSetting = listFlaggedSettings(kind, "fromHost").find(
    (name) => kind.schema.attributes[name]!.fromHost === "name",
  );
  const host = isWhollyKnown(fields.get("ssh")!) ? fields.get(hostSetting!)?.data : undefined;
  const stored =
    kind.role === "step" && !isNull(prior)
      ? kind.execution?.storedInputs?.(withDefaults(kind, plainObject(prior)))
      : undefined;
  return scanning.then((scan) => scan(typeof host === "string" ? host : undefined, stored));
}

/** Hashes the inputs together. Their positions replace their paths, so that the hash is the same in every checkout. */
async function scanInputs(sources: AnsibleSources): Promise<InputScan> {
  const { listAnsibleInputs, toLiteralPattern } = await import("../../host/ansible/list-inputs.ts");
  const inputs = await listAnsibleInputs(sources);
  if (typeof inputs === "string") return async () => ({ state: "unreadable", why: inputs });
  const root = resolvePath(inputs.directory).target;
  const hashes: string[] = [];
  const files = new Map<string, string>();
  for (const group of inputs.groups) {
    const entries: [string, LocalEntry][] = [];
    for (const [i, { path, exclude, listIgnored }] of group.entries()) {
      const ignored = (await listIgnored?.()) ?? [];
      const found = await listEntries({ path, exclude: [...exclude, ...ignored.map(toLiteralPattern)] });
      if (typeof found === "string") return async () => ({ state: "unreadable", why: found });
      for (const [name, entry] of found) {
        // Git does not track directories, so those of a project differ between checkouts.
        if (entry.type === "directory" && sources.playbook !== null) continue;
        entries.push([name === "" ? `${i}` : `${i}/${name}`, entry]);
        const fingerprint = hash(
          "sha256",
          JSON.stringify([name || basename(path), entry]),
          "base64url",
        ).slice(0, 4);
        files.set(relative(root, join(path, name)), fingerprint);
      }
    }
    hashes.push(hash("sha256", JSON.stringify(entries)));
  }
  const sha256 = hash("sha256", hashes.join());
  const fingerprints = [...files.values()].join("");
  const listChangedFiles = memoizeByString(10, (stored) => {
    const known = new Set(stored.match(/.{4}/g));
    return stored === "" ? [] : [...files.keys()].filter((name) => !known.has(files.get(name)!));
  });
  const hashStored = memoizeByString(100, (names) => hashOtherInputs(JSON.parse(names), root, sha256));
  const recordInputs = memoize(async (read: readonly string[]) => {
    const otherInputs = await selectOtherInputs(read, inputs, root);
    return { otherInputs, otherInputsHash: (await hashOtherInputs(otherInputs, root, sha256)).join(" ") };
  });
  return async (host, stored) => {
    const why = host ? inputs.explainExclusion(host) : undefined;
    if (why) return { state: "unreadable", why };
    const others = stored?.sha256 === sha256 ? stored.others : [];
    const before = stored?.othersHash?.split(" ");
    const now = await hashStored(JSON.stringify(others));
    const changedInputs = splitOtherInputs(others).flatMap((names, i) =>
      now[i] && now[i] !== before?.[i] ? names : [],
    );
    const project = {
      fingerprints,
      changedFiles: listChangedFiles(stored?.fingerprints ?? ""),
      changedInputs,
    };
    return { state: "file", size: 0, sha256, project, recordInputs };
  };
}
