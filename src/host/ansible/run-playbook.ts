/** @module Runs `ansible-playbook` on the controller for one role and one host, and collects the events of `plugin.py`. */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { makeShortRunDirectory } from "../../platform/files/run-directory.ts";
import { mkdirSync, symlinkSync, writeFile } from "../../platform/files/write.ts";
import { isProgramMissing, mayStartPrograms, startProgram } from "../../platform/process/start.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { RoleResult } from "../shell/role-request.ts";
import { createSemaphore } from "../ssh/index.ts";
import pluginSource from "./plugin.py";

/** The inputs of one run. Only `hostVars` and `roleVars` may contain secrets. */
export interface Playbook {
  /** The path of the role, or the name of an installed role. */
  readonly role: string;
  readonly host: string;
  readonly groups: readonly string[];
  readonly hostVars: PlainObject;
  /** The variables that also take precedence over those in the role's `vars` directory. */
  readonly roleVars: PlainObject;
  readonly becomeUser?: string | undefined;
  /** Further keywords of the play, such as `become`. Their strings are templates. */
  readonly keywords: PlainObject;
  /** Further arguments of `ansible-playbook`, such as `--check`. */
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Is called after the run. */
  readonly release?: () => Promise<void>;
}

export interface PlaybookResult extends RoleResult {
  /** The directories of the role and of its dependencies. */
  readonly rolePaths: readonly string[];
}

export interface PlaybookListener {
  readonly stopping?: AbortSignal | undefined;
  readonly onTask?: ((name: string) => void) | undefined;
}

type PlaybookEvent =
  | { readonly event: "roles"; readonly paths: readonly string[] }
  | { readonly event: "task" | "changed"; readonly task: string }
  | { readonly event: "failed"; readonly task: string; readonly file: string; readonly message: string };

/** Each run is a Python process of about 100 MB that mostly waits for its host. */
const processes = createSemaphore(Math.min(32, 4 * availableParallelism()));

/** The directories that Ansible searches next to a playbook. The configuration's directory stands for that place. */
const playbookDirectories = [
  ...["roles", "collections", "files", "templates", "library", "module_utils"],
  ...["action_plugins", "filter_plugins", "lookup_plugins", "test_plugins"],
];

export const variableDirectories = ["group_vars", "host_vars"];

const inventoryFile = "inventory/hosts.json";

/** The play selects its host by a group, because a host pattern would also match a group of the same name. */
const targetGroup = "conn3x_step";

const failed = (message: string): PlaybookResult => ({ rolePaths: [], changed: [], failure: { message } });

/**
 * Runs a role. The result and the task names are not masked.
 *
 * @param prepare returns the playbook, given a private directory that exists until the run has ended
 */
export async function runPlaybook(
  prepare: (directory: string) => Promise<Playbook>,
  listener: PlaybookListener = {},
): Promise<PlaybookResult> {
  if (!mayStartPrograms())
    return failed(
      "A role runs programs on this machine, which -no-exec and -untrusted forbid. Review the role, and run without that option.",
    );
  const leave = await processes.acquire();
  try {
    if (listener.stopping?.aborted) return failed(interruptedMessage);
    const { path, remove } = await makeShortRunDirectory();
    try {
      const playbook = await prepare(path);
      return await writeFiles(path, playbook)
        .then(() => runProgram(path, playbook, listener))
        .finally(playbook.release);
    } finally {
      await remove();
    }
  } finally {
    leave();
  }
}

/** A host's facts override host variables, so a host must not be able to guess these names. */
const aliasPrefix = `conn3x_${randomBytes(12).toString("hex")}_`;

/** The playbook refers to each value through a host variable, because Ansible evaluates a playbook's own strings. */
const toHostVariable = (name: string): string => aliasPrefix + name;

const becomeUserAlias = toHostVariable("0");

async function writeFiles(
  directory: string,
  { role, host, groups, roleVars, becomeUser, keywords }: Playbook,
) {
  const vars = Object.fromEntries(
    Object.keys(roleVars).map((name) => [name, `{{ ${toHostVariable(name)} }}`]),
  );
  const roles = [{ role: isRolePath(role) ? resolve(role) : role, vars }];
  const members = [targetGroup, ...groups].map((group) => [group, { hosts: { [host]: null } }]);
  const play = {
    hosts: targetGroup,
    ...keywords,
    ...(becomeUser && { become_user: `{{ ${becomeUserAlias} }}` }),
    roles,
  };
  await writeFile(join(directory, "play.yml"), JSON.stringify([play]));
  mkdirSync(join(directory, "inventory"));
  await writeFile(join(directory, inventoryFile), JSON.stringify(Object.fromEntries(members)));
  // Next to the playbook, these variables would override the login that the plug-in supplies.
  for (const name of variableDirectories.filter(existsSync))
    symlinkSync(resolve(name), join(directory, "inventory", name));
  for (const name of ["callback_plugins", "vars_plugins"]) {
    mkdirSync(join(directory, name));
    await writeFile(join(directory, name, "conn3x.py"), pluginSource);
  }
  for (const name of playbookDirectories.filter(existsSync))
    symlinkSync(resolve(name), join(directory, name));
}

/** Checks whether a role is given by its path, and not by a name such as `nginx` or `acme.web.nginx`. */
const isRolePath = (role: string): boolean => role.includes("/") || role.startsWith(".");

const interruptedMessage = "The run was interrupted.";

/** The time in milliseconds that Ansible gets to end its workers. */
const stopGraceMs = 5000;

async function runProgram(
  directory: string,
  { host, hostVars, roleVars, becomeUser, args, env }: Playbook,
  { stopping, onTask }: PlaybookListener,
): Promise<PlaybookResult> {
  const child = startProgram(
    "ansible-playbook",
    [...args, "--inventory", join(directory, inventoryFile), join(directory, "play.yml")],
    { stdio: ["pipe", "ignore", "pipe", "pipe"], env: { ...env, ...requiredEnvironment } },
  );
  const aliased = Object.entries(roleVars).map(([name, value]) => [toHostVariable(name), value]);
  const input = JSON.stringify({
    host,
    vars: { ...hostVars, ...Object.fromEntries(aliased), [becomeUserAlias]: becomeUser },
  });
  child.stdin!.on("error", () => undefined).end(input);
  let [rolePaths, errors]: [readonly string[], string] = [[], ""];
  let failure: PlaybookResult["failure"];
  const changed: string[] = [];
  child.stderr!.setEncoding("utf8").on("data", (text: string) => {
    errors += text;
  });
  createInterface(child.stdio[3] as Readable).on("line", (line) => {
    // A killed process may leave half a line.
    if (!line.endsWith("}")) return;
    const event: PlaybookEvent = JSON.parse(line);
    if (event.event === "roles") rolePaths = event.paths;
    else if (event.event === "failed") failure = event;
    else if (event.event === "changed") changed.push(event.task);
    else onTask?.(event.task);
  });
  const stop = () => {
    child.kill("SIGTERM");
    setTimeout(() => {
      child.kill("SIGKILL");
      for (const stream of child.stdio) stream?.destroy();
    }, stopGraceMs).unref();
  };
  stopping?.addEventListener("abort", stop);
  if (stopping?.aborted) stop();
  try {
    const [status] = await once(child, "close");
    if (status === 0) return { rolePaths, changed };
    // A task's failure may have been rescued. Ansible exits with 2 or 4 if one was not.
    const isTask = failure !== undefined && [2, 4].includes(status) && !/^\[?ERROR/m.test(errors);
    const message = stopping?.aborted
      ? `${interruptedMessage} Its last task may still be running on the host.`
      : explainErrors(errors, status);
    return { rolePaths, changed, failure: isTask ? failure! : { message } };
  } catch (error) {
    return failed(
      isProgramMissing("ansible-playbook", error as Error)
        ? 'ansible-playbook was not found in PATH. Install it with "pipx install ansible-core".'
        : `ansible-playbook could not be started: ${systemErrorText(error)}.`,
    );
  } finally {
    stopping?.removeEventListener("abort", stop);
  }
}

const requiredEnvironment = {
  ANSIBLE_STDOUT_CALLBACK: "conn3x",
  ANSIBLE_NOCOLOR: "1",
  ANSIBLE_FORCE_COLOR: "0",
  ANSIBLE_DEPRECATION_WARNINGS: "0",
  ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: "1",
  ANSIBLE_RUN_VARS_PLUGINS: "demand",
  // These settings of an ansible.cfg would wait for input, or change the user.
  ANSIBLE_ASK_PASS: "0",
  ANSIBLE_BECOME_ASK_PASS: "0",
  ANSIBLE_ASK_VAULT_PASS: "0",
};

/** Returns Ansible's own error, with the command that installs a missing role or collection. */
function explainErrors(output: string, status: number | null): string {
  const error = output.slice(Math.max(0, output.search(/^\[?ERROR/m))).trim();
  if (error === "") return `ansible-playbook ended with status ${status} and without a message.`;
  const role = /the role '([^']+)' was not found/i.exec(error)?.[1];
  const action = /couldn't resolve module\/action '([^']+)'/i.exec(error)?.[1];
  const collection = /^(\w+\.\w+)\.\w/.exec(role ?? action ?? "")?.[1];
  if (role !== undefined && isRolePath(role)) return `The directory ${role} does not exist.`;
  const install = collection ? `collection install ${collection}` : role && `role install ${role}`;
  if (install) return `${role ?? action} is not installed. Run "ansible-galaxy ${install}".`;
  // The rest of the error quotes the source, which only distracts from the first lines.
  const text = error.split("\n").slice(0, 12).join("\n");
  return action === undefined
    ? text
    : `${text}\nIf the module is part of a collection, run "ansible-galaxy collection install NAME".`;
}
