/** @module Runs `ansible-playbook` on the controller for one host, and collects the events of `plugin.py`. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { makeShortRunDirectory } from "../../platform/files/run-directory.ts";
import { mkdirSync, symlinkSync, writeFile } from "../../platform/files/write.ts";
import { isProgramMissing, mayStartPrograms, startProgram } from "../../platform/process/start.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { AnsibleResult, AnsibleSources } from "../shell/ansible-request.ts";
import { createSemaphore } from "../ssh/index.ts";
import type { AnsibleConnection } from "./connection.ts";
import isolationSource from "./isolation.py";
import pluginSource from "./plugin.py";

/** The inputs of one run. Only the variables may contain secrets. */
export interface Playbook extends AnsibleSources {
  /** The name of the host. Without one, Ansible runs no task, and the result describes the project. */
  readonly host?: string;
  readonly connection?: AnsibleConnection;
  readonly groups?: readonly string[];
  readonly hostVars?: PlainObject;
  /** The extra variables of a playbook, or the parameters of a role. */
  readonly vars?: PlainObject;
  readonly factHosts?: string | null;
  /** The privileges of a role. A playbook has its own keywords. */
  readonly become?: { readonly isOn: boolean; readonly method: string; readonly user: string | undefined };
  /** Further arguments of `ansible-playbook`, such as `--check`. */
  readonly args?: readonly string[];
}

/** The paths and hosts that Ansible has found for a playbook or role. */
export interface AnsibleProject {
  /** The directories of the roles in `roles` sections, and of their dependencies. */
  readonly roles: readonly string[];
  readonly inventories: readonly string[];
  /** The log, the fact cache and the Vault password file, which may be in the project without being part of it. */
  readonly privateFiles: readonly string[];
  readonly hosts: readonly string[];
  /** The hosts that a play matches, or may match because its pattern is a template. */
  readonly matchedHosts: readonly string[];
}

export interface PlaybookResult extends AnsibleResult {
  readonly project?: AnsibleProject | undefined;
}

export interface PlaybookListener {
  readonly stopping?: AbortSignal | undefined;
  readonly onTask?: ((name: string) => void) | undefined;
}

type PlaybookEvent =
  | { readonly event: "project"; readonly project: AnsibleProject }
  | { readonly event: "excluded"; readonly reason: keyof typeof exclusions }
  | { readonly event: "task" | "changed"; readonly task: string }
  | { readonly event: "failed"; readonly task: string; readonly file?: string; readonly message: string };

/** Each run is a Python process of about 100 MB that mostly waits for its host. */
const processes = createSemaphore(Math.min(32, 4 * availableParallelism()));

export const variableDirectories = ["group_vars", "host_vars"];

/** The directories that Ansible searches next to a playbook. For a role, the working directory stands for that place. */
const playbookDirectories = [
  ...["roles", "collections", "files", "templates", "library", "module_utils"],
  ...["action_plugins", "filter_plugins", "lookup_plugins", "test_plugins"],
];

/** The messages for a host on which a playbook would do nothing. */
export const exclusions = {
  missing: (host: string) =>
    `The inventory of the playbook has no host "${host}". Check the settings inventory and directory, or set host_name to the name of the host in the inventory.`,
  unmatched: (host: string) =>
    `No play of the playbook matches the host "${host}". Add the host to a group of a play, or exclude it from the step with when.`,
};

/** Returns the absolute path of Ansible's working directory. */
export const getDirectory = ({ directory, playbook }: AnsibleSources): string =>
  resolve(directory ?? dirname(playbook ?? "."));

export const forbiddenMessage =
  "Ansible runs programs on this machine, which -no-exec and -untrusted forbid. Review the playbook or role, and run without that option.";

const failed = (message: string): PlaybookResult => ({ changed: [], failure: { message } });

/**
 * Runs a playbook or role. The result and the task names are not masked.
 *
 * @param prepare returns the playbook, given a private directory that exists until the run has ended
 */
export async function runPlaybook(
  prepare: (directory: string) => Promise<Playbook>,
  listener: PlaybookListener = {},
): Promise<PlaybookResult> {
  if (!mayStartPrograms()) return failed(forbiddenMessage);
  const leave = await processes.acquire();
  try {
    if (listener.stopping?.aborted) return failed(interruptedMessage);
    const { path, remove } = await makeShortRunDirectory();
    try {
      const playbook = await prepare(path);
      return await writeFiles(path, playbook)
        .then((args) => runProgram(args, playbook, listener))
        .finally(playbook.connection?.release);
    } finally {
      await remove();
    }
  } finally {
    leave();
  }
}

/**
 * Writes the plug-ins and the generated playbooks. These refer to each value through the extra variable `conn3x`,
 * because Ansible evaluates a playbook's own strings.
 *
 * @returns the arguments that name the inventories and the playbooks
 */
async function writeFiles(directory: string, playbook: Playbook): Promise<readonly string[]> {
  const write = async (name: string, content: unknown) => {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    await writeFile(path, typeof content === "string" ? content : JSON.stringify(content));
    return path;
  };
  const link = (source: string, names: readonly string[], target = "") => {
    for (const name of names.filter((one) => existsSync(join(source, one))))
      symlinkSync(resolve(source, name), join(directory, target, name));
  };
  const { role, inventory, host = "host", groups = [], vars = {}, become } = playbook;
  await write("callback_plugins/conn3x.py", pluginSource);
  await write("isolation.py", isolationSource);
  const facts = await write("facts.yml", [{ hosts: "{{ conn3x.fact_hosts }}", gather_facts: true }]);
  const inventories = inventory === null ? [] : ["--inventory", resolve(inventory)];
  if (role === null) {
    // The logins of the other hosts may be next to the playbook.
    link(dirname(playbook.playbook!), variableDirectories);
    return [...inventories, facts, resolve(playbook.playbook!)];
  }
  link(getDirectory(playbook), playbookDirectories);
  await write("vars_plugins/conn3x.py", pluginSource);
  const parameters = Object.keys(vars).map((name) => [name, `{{ conn3x.vars['${name}'] }}`]);
  const play = {
    hosts: "all",
    ...(become && { become: become.isOn, become_method: become.method }),
    ...(become?.user && { become_user: "{{ conn3x.become_user }}" }),
    roles: [{ role: isRolePath(role) ? resolve(role) : role, vars: Object.fromEntries(parameters) }],
  };
  const members = ["all", ...groups].map((group) => [group, { hosts: { [host]: null } }]);
  const hosts = await write("inventory/hosts.json", Object.fromEntries(members));
  // Next to the playbook, these variables would override those that the plug-in supplies.
  link(getDirectory(playbook), variableDirectories, "inventory");
  return [...inventories, "--inventory", hosts, facts, await write("play.yml", [play])];
}

/** Returns the JSON that `plugin.py` reads. */
function toPluginInput(playbook: Playbook): string {
  const { role, host = null, hostVars = {}, vars = {}, connection, factHosts, become } = playbook;
  const conn3x = {
    fact_hosts: factHosts ?? "!all",
    ...(role !== null && { vars, become_user: become?.user }),
  };
  const extraVars = { ...(role === null && vars), conn3x };
  return JSON.stringify({ host, hostVars, extraVars, ...connection });
}

/** Checks whether a role is given by its path, and not by a name such as `nginx` or `acme.web.nginx`. */
const isRolePath = (role: string): boolean => role.includes("/") || role.startsWith(".");

const interruptedMessage = "The run was interrupted.";

/** The time in milliseconds that Ansible gets to end its workers. */
const stopGraceMs = 5000;

async function runProgram(
  fileArguments: readonly string[],
  playbook: Playbook,
  { stopping, onTask }: PlaybookListener,
): Promise<PlaybookResult> {
  const { host, args = [] } = playbook;
  const limit = host === undefined ? [] : [`--limit=${host}`];
  const child = startProgram("ansible-playbook", [...args, ...limit, ...fileArguments], {
    cwd: getDirectory(playbook),
    stdio: ["pipe", "ignore", "pipe", "pipe"],
    env: { ...process.env, ...requiredEnvironment, ...(playbook.role !== null && roleEnvironment) },
  });
  child.stdin!.on("error", () => undefined).end(toPluginInput(playbook));
  let errors = "";
  let project: AnsibleProject | undefined;
  let exclusion: keyof typeof exclusions | undefined;
  let failure: PlaybookResult["failure"];
  const changed: string[] = [];
  child.stderr!.setEncoding("utf8").on("data", (text: string) => {
    errors += text;
  });
  createInterface(child.stdio[3] as Readable).on("line", (line) => {
    // A killed process may leave half a line.
    if (!line.endsWith("}")) return;
    const event: PlaybookEvent = JSON.parse(line);
    if (event.event === "project") project = event.project;
    else if (event.event === "excluded") exclusion = event.reason;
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
    if (/--limit leaves us with no hosts/.test(errors)) exclusion = "missing";
    if (exclusion !== undefined) return failed(exclusions[exclusion](host!));
    if (status === 0) return { project, changed };
    // A task's failure may have been rescued. Ansible exits with 2 or 4 if one was not.
    const isTask = failure !== undefined && [2, 4].includes(status) && !/^\[?ERROR/m.test(errors);
    const message = stopping?.aborted
      ? `${interruptedMessage} Its last task may still be running on the host.`
      : explainErrors(errors, status);
    return { project, changed, failure: isTask ? failure! : { message } };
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
  // These settings of an ansible.cfg would wait for input, or change the user.
  ANSIBLE_ASK_PASS: "0",
  ANSIBLE_BECOME_ASK_PASS: "0",
  ANSIBLE_ASK_VAULT_PASS: "0",
};

const roleEnvironment = { ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: "1", ANSIBLE_RUN_VARS_PLUGINS: "demand" };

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
