/** @module Runs `ansible-playbook` on the controller, and collects the events of `plugin.py`. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import pLimit from "p-limit";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { makeShortRunDirectory } from "../../platform/files/run-directory.ts";
import { mkdirSync, symlinkSync, writeFile } from "../../platform/files/write.ts";
import { isProgramMissing, mayStartPrograms, startProgram } from "../../platform/process/start.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { AnsibleSources } from "../shell/ansible-request.ts";
import type { AnsibleConnection } from "./connection.ts";
import inputsSource from "./inputs.py";
import isolationSource from "./isolation.py";
import { type PlaybookEvent, type PlaybookResult, toHostResults } from "./playbook-events.ts";
import pluginSource from "./plugin.py";

/** The inputs of one run. Only the variables may contain secrets. */
export interface Playbook extends AnsibleSources {
  readonly groups?: readonly string[];
  readonly hostVars?: PlainObject;
  /** The extra variables of a playbook that all hosts share, or the parameters of a role. */
  readonly vars?: PlainObject;
  readonly isIndependent?: boolean;
  readonly factHosts?: string | null;
  /** The privileges of a role. A playbook has its own keywords. */
  readonly become?: { readonly isOn: boolean; readonly method: string; readonly user: string | undefined };
  /** Further arguments of `ansible-playbook`, such as `--check`. */
  readonly args?: readonly string[];
}

/** A host of a run. A role has exactly one. */
export interface PlaybookHost extends AnsibleConnection {
  readonly name: string;
  /** All extra variables of the host. */
  readonly vars: PlainObject;
}

export interface PlaybookListener {
  readonly stopping?: AbortSignal | undefined;
  readonly onTask?: ((name: string) => void) | undefined;
}

/** Each run is a Python process of about 100 MB that mostly waits for its hosts. */
const limitProcesses = pLimit(Math.min(32, 4 * availableParallelism()));

export const variableDirectories = ["group_vars", "host_vars"];

/** The directories that Ansible searches next to a playbook. For a role, the working directory stands for that place. */
const playbookDirectories = [
  ...["roles", "collections", "files", "templates", "library", "module_utils"],
  ...["action_plugins", "filter_plugins", "lookup_plugins", "test_plugins"],
];

/** Returns the absolute path of Ansible's working directory. */
export const getDirectory = ({ directory, playbook }: AnsibleSources): string =>
  resolve(directory ?? dirname(playbook ?? "."));

export const forbiddenMessage =
  "Ansible runs programs on this machine, which -no-exec and -untrusted forbid. Review the playbook or role, and run without that option.";

/**
 * Runs a playbook or role, and returns the result of each host. The results and the task names are not masked.
 *
 * @param connectors each prepares a host. Without any, Ansible runs no task, and the only result describes the project.
 */
export async function runPlaybook(
  playbook: Playbook,
  connectors: readonly (() => Promise<PlaybookHost>)[] = [],
  listener: PlaybookListener = {},
): Promise<readonly PlaybookResult[]> {
  const fail = (message: string) => toHostResults(Array(connectors.length || 1).fill(""), [], message);
  if (!mayStartPrograms()) return fail(forbiddenMessage);
  const hosts: PlaybookHost[] = [];
  return limitProcesses(async () => {
    if (listener.stopping?.aborted) return fail(interruptedMessage);
    const { path, remove } = await makeShortRunDirectory();
    try {
      for (const connect of connectors) hosts.push(await connect());
      const names = hosts.length === 0 ? ["host"] : hosts.map(({ name }) => name);
      const events: PlaybookEvent[] = [];
      const args = await writeFiles(path, playbook, names[0]!);
      const error = await runProgram(
        args,
        playbook,
        toPluginInput(playbook, hosts),
        listener.stopping,
        (event) => (event.event === "task" ? listener.onTask?.(event.task) : events.push(event)),
      );
      return toHostResults(names, events, error);
    } finally {
      for (const host of hosts) await host.release();
      await remove();
    }
  });
}

/**
 * Writes the plug-ins and the generated playbooks. These refer to each value through the extra variable `conn3x`,
 * because Ansible evaluates a playbook's own strings.
 *
 * @returns the arguments that name the inventories and the playbooks
 */
async function writeFiles(directory: string, playbook: Playbook, host: string): Promise<readonly string[]> {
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
  const { role, inventory, groups = [], vars = {}, become } = playbook;
  await write("callback_plugins/conn3x.py", pluginSource);
  await write("isolation.py", isolationSource);
  await write("inputs.py", inputsSource);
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
function toPluginInput(playbook: Playbook, hosts: readonly PlaybookHost[]): string {
  const { role, hostVars = {}, vars = {}, factHosts, become, isIndependent } = playbook;
  const conn3x = {
    fact_hosts: factHosts ?? "!all",
    ...(role !== null && { vars, become_user: become?.user }),
  };
  const extraVars = { ...(role === null && vars), conn3x };
  const toEntry = ({ name, vars: all, ...login }: PlaybookHost) => {
    const own = Object.entries(all).filter(([key]) => !Object.hasOwn(vars, key));
    return [name, { ...login, vars: Object.fromEntries(own) }];
  };
  return JSON.stringify({
    hosts: Object.fromEntries(hosts.map(toEntry)),
    hostVars,
    extraVars,
    isIndependent,
  });
}

/** Checks whether a role is given by its path, and not by a name such as `nginx` or `acme.web.nginx`. */
const isRolePath = (role: string): boolean => role.includes("/") || role.startsWith(".");

const interruptedMessage = "The run was interrupted.";

/** The time in milliseconds that Ansible gets to end its workers. */
const stopGraceMs = 5000;

/** Runs `ansible-playbook`, and returns its error message unless it has succeeded. */
async function runProgram(
  fileArguments: readonly string[],
  playbook: Playbook,
  input: string,
  stopping: AbortSignal | undefined,
  onEvent: (event: PlaybookEvent) => void,
): Promise<string | undefined> {
  const child = startProgram("ansible-playbook", [...(playbook.args ?? []), ...fileArguments], {
    cwd: getDirectory(playbook),
    stdio: ["pipe", "ignore", "pipe", "pipe"],
    env: { ...process.env, ...requiredEnvironment, ...(playbook.role !== null && roleEnvironment) },
  });
  child.stdin!.on("error", () => undefined).end(input);
  let errors = "";
  child.stderr!.setEncoding("utf8").on("data", (text: string) => {
    errors += text;
  });
  createInterface(child.stdio[3] as Readable).on("line", (line) => {
    // A killed process may leave half a line.
    if (line.endsWith("}")) onEvent(JSON.parse(line));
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
    if (status === 0) return undefined;
    return stopping?.aborted
      ? `${interruptedMessage} Its last task may still be running on the host.`
      : explainErrors(errors, status);
  } catch (error) {
    return isProgramMissing("ansible-playbook", error as Error)
      ? 'ansible-playbook was not found in PATH. Install it with "pipx install ansible-core".'
      : `ansible-playbook could not be started: ${systemErrorText(error)}.`;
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
