/**
 * @module Finds the constructs of a playbook that behave differently when each host has its own run with `--limit`.
 * It evaluates nothing, so it also works for a playbook that has no translation.
 */
import { dirname, join, resolve } from "node:path";
import { getFactName } from "../../host/inventory/ansible-context/variable-names.ts";
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { attempt, MigrationError } from "../migration-error.ts";
import type { Play, Project } from "../project/project.ts";
import { findCollection, isYamlName } from "../project/role.ts";
import { parseRoleEntry } from "../project/role-entry.ts";
import { parseTask } from "../project/task.ts";
import { getScalar, listItems, listNodes, locate, type YamlNode } from "../project/yaml-node.ts";
import type { Construct } from "./constructs.ts";

/** Matches a use of `hostvars` for another host. A group has the variable's name, if it follows at once. */
const otherHost =
  /\bhostvars\b(?!\[\s*inventory_hostname\s*\])(?:\[(?:[^[\]]|\[[^\]]*\])*\](?:\.get\(\s*["']|\.|\[\s*["'])(\w+)|\s*,\s*\[?\s*["'](\w+))?/g;

/** Matches a relative or absolute file name, parts of which may be computed. */
const fileName = /(?<![\w./}-])(?:\{\{[^{}]*\}\}|[\w./-])+\.\w+/g;

const isEnabled = (node: YamlNode | undefined): node is YamlNode =>
  node !== undefined && !/^(false|no|0|100%|null)$/i.test(String(getScalar(node)));

/**
 * Reports each construct with its file and line, and returns the groups whose facts the playbook may read.
 *
 * @param inventoryFiles the files of the inventory
 */
export function scanPlaybook(
  project: Project,
  inventoryFiles: readonly string[],
  report: (construct: Construct, location: string) => void,
): ReadonlySet<string> {
  const { files } = project;
  const projectFiles = new Set(files.list(files.root));
  const isYaml = (path: string) => isYamlName(path) && !/(^|\/)templates\//.test(files.name(path));
  const [visited, assigned] = [new Set<string>(), new Set<string>()];
  const reads: { location: string; names: readonly string[]; text: string }[] = [];

  function scanText(play: Play, path: string, source: string, firstLine: number, role?: string): void {
    const comments = isYaml(path) ? /^[ \t]*#.*/gm : /\{#.*?#\}/gs;
    const text = source.replace(comments, (one) => one.replace(/.+/g, ""));
    const at = (offset: number) =>
      `${files.name(path)}:${firstLine + text.slice(0, offset).split("\n").length - 1}`;
    for (const { index } of text.matchAll(/\b(ansible_play_(hosts(_all)?|batch)|play_hosts)\b/g))
      report("play hosts", at(index));
    for (const { index, 1: direct, 2: extracted } of text.matchAll(otherHost)) {
      // If the host is stored in a variable first, any attribute in the file may be one of its variables.
      const names = direct ?? extracted ?? text.match(/(?<=\w\.|\w\[["']|attribute=["'])\w+/g) ?? [];
      reads.push({ location: at(index), names: [names].flat(), text });
    }
    const bases = [
      dirname(path),
      ...["", "tasks", "templates", "vars"].map((one) => join(dirname(play.path), one)),
    ];
    for (const [written] of text.matchAll(fileName)) {
      const name = written.replace(/^\{\{ *playbook_dir *\}\}/, ".").replace(/\{\{.*?\}\}/g, "*");
      const paths = bases.map((base) => resolve(base, name));
      const pattern = `^(${paths.map(escapeRegExp).join("|").replaceAll("\\*", "[^/]*")})$`;
      const found = name.includes("*") ? [...projectFiles].filter((one) => one.match(pattern)) : paths;
      for (const file of found) if (projectFiles.has(file)) scanFile(play, file, role);
    }
  }

  function scanNodes(play: Play, root: YamlNode, role?: string): void {
    for (const node of listNodes(root)) {
      if (node.kind !== "map") continue;
      const [once, register] = [node.entries.get("run_once"), node.entries.get("register")];
      if (isEnabled(once)) report("run_once", locate(once));
      const fatal = node.entries.get("any_errors_fatal");
      if (isEnabled(fatal)) report("serial", locate(fatal));
      if (register) assigned.add(String(getScalar(register)));
      const task = attempt(() => parseTask(node));
      if (task instanceof MigrationError) continue;
      const name = task.parameters.get("name");
      if (task.module === "set_fact") for (const one of task.parameters.keys()) assigned.add(one);
      if (task.module === "add_host") report("add_host", locate(node));
      if (/^(include|import)_role$/.test(task.module) && name) scanRole(play, name, role);
    }
  }

  function scanRole(play: Play, entry: YamlNode, from?: string): void {
    const parent = from ? { directory: from, collection: findCollection(files, from) } : undefined;
    const { name } = parseRoleEntry(entry);
    const role = project.findRoleDirectory(name, play, parent);
    if (role === undefined) report("not checked", `${locate(entry)}: role ${name}`);
    else
      for (const folder of ["meta", "tasks", "handlers", "defaults", "vars", "templates"])
        for (const path of files.list(join(role, folder))) scanFile(play, path, role);
  }

  function scanFile(play: Play, path: string, role?: string): void {
    if (visited.has(path)) return;
    visited.add(path);
    const error = attempt(() => {
      const root = isYaml(path) || files.isEncrypted(path) ? files.readYaml(path) : undefined;
      // A computed file name may also match other playbooks.
      if (root?.kind === "list" && root.items.some((one) => one.kind === "map" && one.entries.has("hosts")))
        return;
      if (root) scanNodes(play, root, role);
      if (role && root?.kind === "map" && dirname(path) === join(role, "meta"))
        for (const entry of listItems(root.entries.get("dependencies"))) scanRole(play, entry, role);
      scanText(play, path, files.readText(path), 1, role);
    });
    if (error instanceof MigrationError) report("not checked", files.name(path));
  }

  for (const play of project.plays) {
    const { node, keywords } = play;
    const [serial, percentage] = [keywords.get("serial"), keywords.get("max_fail_percentage")];
    if (isEnabled(serial)) report("serial", locate(serial));
    if (percentage && Number(getScalar(percentage)) !== 100) report("serial", locate(percentage));
    scanNodes(play, node);
    for (const entry of listItems(keywords.get("roles"))) scanRole(play, entry);
    scanText(play, play.path, node.source.lines.slice(node.line - 1, node.endLine).join("\n"), node.line);
    const own = ["group_vars", "host_vars"].flatMap((one) => files.list(join(dirname(play.path), one)));
    for (const path of [...own, ...inventoryFiles]) if (files.isAllowed(path)) scanFile(play, path);
  }
  const groups = new Set<string>();
  for (const { location, names, text } of reads) {
    if (names.some((name) => assigned.has(name))) report("other hosts' results", location);
    if (!names.some((name) => name === "ansible_facts" || getFactName(name) !== undefined)) continue;
    report("other hosts' facts", location);
    const named = [...text.matchAll(/\bgroups(?:\.(?!get\b)(\w+)|(?:\[|\.get\()\s*(?:["']([\w-]+)["'])?)/g)];
    for (const [, attribute, key] of named.length > 0 ? named : [[]]) groups.add(attribute ?? key ?? "all");
  }
  return groups;
}
