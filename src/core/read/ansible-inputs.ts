/** @module Hashes the files and environment variables of an Ansible playbook or role, and compares them with those of its last run. */

import { hash, scryptSync } from "node:crypto";
import { basename, join, relative, resolve } from "node:path";
import type { AnsibleSources } from "../../host/shell/ansible-request.ts";
import { isInside, resolvePath } from "../../platform/files/resolve-path.ts";
import type { AnsibleOutcome } from "../../resources/framework/ansible-result.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { knownStrings } from "../../resources/framework/known-setting-values.ts";
import type { LocalFile, ProjectChanges } from "../../resources/framework/local-file.ts";
import {
  createExcludeMatcher,
  type LocalEntry,
  type LocalTreeRequest,
} from "../../resources/framework/local-tree.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { memoize, memoizeByString } from "../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { inspectLocalFile } from "./inspect-local-file.ts";
import { scanDirectory } from "./scan-local-directory.ts";

type InspectedProject =
  | Extract<LocalFile, { state: "unreadable" }>
  | (Extract<LocalFile, { state: "file" }> & {
      readonly project: ProjectChanges;
      /** Selects and hashes the inputs of a finished run that `sha256` does not cover. */
      recordInputs(
        inputs: readonly string[],
      ): Promise<Pick<AnsibleOutcome, "otherInputs" | "otherInputsHash">>;
    });

type InputScan = (host: string | undefined, prior: Value) => Promise<InspectedProject>;

/** The scans that several hosts share, by the paths of their settings. */
export type AnsibleScans = Map<string, Promise<InputScan>>;

/** Returns one hash for the files of a playbook or role, and their changes since `prior`, once their paths are known. */
export function inspectAnsibleInputs(
  kind: Kind,
  object: Value,
  prior: Value,
  scans: AnsibleScans,
): Promise<InspectedProject> | undefined {
  const [names, fields] = [listFlaggedSettings(kind, "localInputs"), getFields(object)!];
  if (names.length === 0 || isSkippedByCondition(fields)) return undefined;
  if (names.some((name) => isUnknown(fields.get(name)!))) return undefined;
  const entries = names.map((name) => [kind.schema.attributes[name]!.localInputs, fields.get(name)!.data]);
  const key = JSON.stringify(entries);
  if (!scans.has(key)) scans.set(key, scanInputs(Object.fromEntries(entries)));
  // A machine that the apply creates is not in a dynamic inventory yet.
  const host = isWhollyKnown(fields.get("ssh")!) ? fields.get("host_name")?.data : undefined;
  return scans.get(key)!.then((scan) => scan(typeof host === "string" ? host : undefined, prior));
}

/** Returns the entries of a directory, or a file as the only entry, or the reason why the path cannot be read. */
async function listEntries(request: LocalTreeRequest): Promise<readonly [string, LocalEntry][] | string> {
  const file = await inspectLocalFile(request.path);
  if (file.state === "file") return [["", { type: "file", sha256: file.sha256, executable: false }]];
  const tree = await scanDirectory(request);
  return "problem" in tree ? tree.problem : [...tree.entries];
}

/** Hashes the inputs together. Their positions replace their paths, so that the hash is the same in every checkout. */
async function scanInputs(sources: AnsibleSources): Promise<InputScan> {
  const { listAnsibleInputs, toLiteralPattern, volatileNames } = await import(
    "../../host/ansible/list-inputs.ts"
  );
  const inputs = await listAnsibleInputs(sources);
  if (typeof inputs === "string") return async () => ({ state: "unreadable", why: inputs });
  const root = resolvePath(inputs.directory).target;
  const [hashes, ignoredPaths]: [string[], string[]] = [[], []];
  const files = new Map<string, string>();
  for (const group of inputs.groups) {
    const entries: [string, LocalEntry][] = [];
    for (const [i, { path, exclude, ignored = [] }] of group.entries()) {
      const found = await listEntries({ path, exclude: [...exclude, ...ignored.map(toLiteralPattern)] });
      if (typeof found === "string") return async () => ({ state: "unreadable", why: found });
      const isExcluded = createExcludeMatcher(exclude);
      for (const name of ignored)
        if (!isExcluded(name.replace(/\/$/, ""))) ignoredPaths.push(resolve(path, name));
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
  /** These inputs are mostly secrets, so the stored hash has to be slow. */
  const hashOtherInputs = async (names: readonly string[]): Promise<string> => {
    const read = async (name: string) => {
      if (name.startsWith("$")) return process.env[name.slice(1)];
      const found = await listEntries({ path: resolve(root, name), exclude: volatileNames });
      return typeof found === "string" ? null : found;
    };
    const contents = JSON.stringify(await Promise.all(names.map(read)));
    return names.length === 0 ? "" : scryptSync(contents, sha256, 16).toString("hex");
  };
  const hashStoredInputs = memoizeByString(100, (names) => hashOtherInputs(JSON.parse(names)));
  const recordInputs = memoize(async (read: readonly string[]) => {
    const selectIgnored = (path: string) =>
      ignoredPaths.some((one) => isInside(path, one))
        ? [path]
        : ignoredPaths.filter((one) => isInside(one, path));
    const otherInputs = [
      ...new Set(
        read.flatMap((one) =>
          one.startsWith("$") ? one : selectIgnored(one).map((path) => relative(root, path)),
        ),
      ),
    ];
    return { otherInputs, otherInputsHash: await hashOtherInputs(otherInputs) };
  });
  return async (host, prior) => {
    const why = host && inputs.explainExclusion(host);
    if (why) return { state: "unreadable", why };
    const stored = isNull(prior) ? {} : plainObject(prior);
    const others = stored.sha256 === sha256 ? knownStrings(stored.other_inputs) : [];
    const isSame = (await hashStoredInputs(JSON.stringify(others))) === stored.other_inputs_hash;
    const changedFiles = listChangedFiles(String(stored.file_hashes ?? ""));
    const project = { fingerprints, changedFiles, changedInputs: isSame ? [] : others };
    return { state: "file", size: 0, sha256, project, recordInputs };
  };
}
