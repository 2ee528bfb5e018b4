/** @module Finds the files whose changes run an Ansible playbook or role again. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { isInside, resolvePath } from "../../platform/files/resolve-path.ts";
import { listIgnoredPaths } from "../../platform/process/git-repository.ts";
import { mayStartPrograms } from "../../platform/process/start.ts";
import type { AnsibleSources } from "../shell/ansible-request.ts";
import { exclusions } from "./playbook-events.ts";
import { forbiddenMessage, getDirectory, runPlaybook, variableDirectories } from "./run-playbook.ts";

interface InputPath {
  readonly path: string;
  /** The patterns of the entries that do not count. */
  readonly exclude: readonly string[];
  /** Lists the entries that Git ignores. They count only after a run has read them. */
  readonly listIgnored?: () => Promise<readonly string[]>;
}

export interface AnsibleInputs {
  /** The absolute path of Ansible's working directory. */
  readonly directory: string;
  /** The files and directories of the playbook or role, and then those of a role's inventory. */
  readonly groups: readonly (readonly InputPath[])[];
  /** Returns the reason why the playbook would do nothing on a host, if that is the case. */
  explainExclusion(host: string): string | undefined;
}

/** The files that differ between two installations of the same content. */
const volatileNames = [".git", "__pycache__", ".galaxy_install_info", ".ansible", "*.retry"];

/** The files of Conn3x and of the engines. Below the top level, a role may deploy files with the last three patterns. */
const ownNames = [
  ...[".conn3x{,ignore}", ".terraform", "*.tfstate{,.*}", "*.circuit{,test}.hcl{,.json}"],
  ...[
    "/.terraform*",
    "/{{,tf}plan{,.bin,.json,.txt},*.{tfplan,plan,log,out}}",
    "/*.{tf,tofu,tfvars}{,.json}",
  ],
];

/**
 * Lets Ansible load a playbook or role without running a task.
 *
 * @returns the reason instead if Ansible, a file, a role or a module is missing or invalid
 */
export async function listAnsibleInputs(sources: AnsibleSources): Promise<AnsibleInputs | string> {
  // The errors below would tell an untrusted configuration which files exist.
  if (!mayStartPrograms()) return forbiddenMessage;
  const { playbook, inventory } = sources;
  const missing = [playbook, inventory, sources.directory].find((path) => path !== null && !existsSync(path));
  if (missing !== undefined) return `${missing} does not exist.`;
  const directory = getDirectory(sources);
  if (!isDirectory(directory)) return `${sources.directory} is not a directory.`;
  const { project, failure } = (await runPlaybook(sources))[0]!;
  // The path of an import may contain a variable of the step, which is not available here.
  const needsVariables = playbook !== null && / is undefined/.test(failure?.message ?? "");
  if (project === undefined || (failure && !needsVariables)) return failure!.message;
  const roles = [...new Set(project.roles)];
  const withVolatile = (path: string) => ({ path, exclude: volatileNames });
  if (playbook === null) {
    const own = [...roles, ...listVariableDirectories(directory)];
    const groups = [own, ...(inventory === null ? [] : [listInventoryPaths(inventory)])];
    return {
      directory,
      groups: groups.map((paths) => paths.map(withVolatile)),
      explainExclusion: () => undefined,
    };
  }
  const root = resolvePath(directory).target;
  const others = [dirname(playbook), ...roles, ...project.inventories.flatMap(listInventoryPaths)];
  const outside = others.map((path) => resolvePath(path).target).filter((path) => !isInside(path, root));
  const skipped = [
    ...project.privateFiles.map((path) => resolve(root, path)),
    // A configuration in a directory of its own may have further files, such as templates and saved plans.
    ...[resolve(), ...listConfigurations(root)].filter((path) => !isInside(resolve(playbook), path)),
  ];
  const describe = (path: string): InputPath => {
    const inside = skipped.filter((one) => isInside(one, path)).map((one) => relative(path, one));
    const listIgnored = async () => (isDirectory(path) ? listIgnoredPaths(path) : []);
    return { path, exclude: [...volatileNames, ...ownNames, ...inside.map(toLiteralPattern)], listIgnored };
  };
  const [hosts, matched] = [new Set(project.hosts), new Set(project.matchedHosts)];
  return {
    directory,
    groups: [[...new Set([root, ...outside])].map(describe)],
    explainExclusion: (host) =>
      matched.has(host) ? undefined : exclusions[hosts.has(host) ? "unmatched" : "missing"](host),
  };
}

/** Returns the subdirectories that have a `main.circuit.hcl`, such as the output of a migration. */
const listConfigurations = (directory: string): readonly string[] =>
  readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(directory, name))
    .filter((path) => existsSync(join(path, "main.circuit.hcl")));

const isDirectory = (path: string): boolean => statSync(path).isDirectory();

export const toLiteralPattern = (path: string): string => `/${path.replace(/[\\*?[\]{}]/g, "\\$&")}`;

const listVariableDirectories = (directory: string): readonly string[] =>
  variableDirectories.map((name) => join(directory, name)).filter(existsSync);

/** Returns an inventory and the directories of variables that Ansible reads with it. */
const listInventoryPaths = (inventory: string): readonly string[] =>
  !existsSync(inventory)
    ? []
    : [inventory, ...(isDirectory(inventory) ? [] : listVariableDirectories(dirname(inventory)))];
