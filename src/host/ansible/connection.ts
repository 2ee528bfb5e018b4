/** @module Passes the login of a session on to Ansible, with the options of the OpenSSH transport. */

import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { makeShortRunDirectory } from "../../platform/files/run-directory.ts";
import { startProgram } from "../../platform/process/start.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { quote } from "../shell/script.ts";
import {
  createPrivateAgentPool,
  loadEffectiveLogin,
  prepareOpensshCommand,
  type ReadOnlySession,
} from "../ssh/index.ts";

/** The settings with which Ansible reaches one host. */
export interface AnsibleConnection {
  /** The connection variables, which may contain the become password. */
  readonly loginVars: PlainObject;
  /** The variables that are set only if the inventory defines them, because they would override the choices of tasks. */
  readonly replacedVars: PlainObject;
  /** The environment variables with the login's secrets, and the argument that identifies the host's `ssh` processes. */
  readonly loginEnv?: { readonly argument: string; readonly variables: NodeJS.ProcessEnv };
  /** Closes the connections that Ansible has left open. */
  release(): Promise<void>;
}

const agents = createPrivateAgentPool();

/** @throws HostError if a setting of the login is invalid */
export async function prepareConnection(session: ReadOnlySession): Promise<AnsibleConnection> {
  // An earlier step may have moved sshd or replaced its key.
  const { login, passphrases } = session.access.describeLogin?.() ?? { login: session.login };
  const { becomePassword } = login;
  const [become, becomeAliases] = [["become_password"], becomePasswordAliases].map((names) =>
    becomePassword === undefined ? {} : setAll(names, becomePassword),
  );
  if (login.transport === "local") {
    const loginVars = { ...become, ansible_connection: "local" };
    return { loginVars, replacedVars: { ...becomeAliases }, release: async () => {} };
  }
  const { user, port } = await loadEffectiveLogin(login);
  const { path: directory, remove } = await makeShortRunDirectory();
  const command = await prepareOpensshCommand(login, directory, { agents, passphrases }).catch(
    async (error) => {
      await remove();
      throw error;
    },
  );
  // A playbook may switch the user or the port, and each login needs its own connection.
  const controlPath = `ControlPath=${join(directory, "s-%C")}`;
  // The first value of an option wins, so Ansible's own options cannot override these.
  const options = [
    ...["ControlMaster=auto", "ControlPersist=60", controlPath, "ForwardAgent=no", "RemoteCommand=none"],
    ...(login.password === undefined ? [] : passwordOptions),
  ].flatMap((option) => ["-o", option]);
  // scp and sftp get the same arguments, and have other meanings for these two.
  const args = command.args.filter(
    (_, i, all) => ![all[i], all[i - 1]].some((one) => one === "-p" || one === "-l"),
  );
  const added = Object.entries(command.env).filter(([name, value]) => value !== process.env[name]);
  return {
    loginVars: {
      ...become,
      ...Object.fromEntries(["ssh", "scp", "sftp"].map((name) => [`ansible_${name}_executable`, name])),
      ...{ ansible_host: login.address, ansible_port: port, ansible_user: user },
      // Ansible otherwise adds an option that turns the check off.
      ...setAll(["host_key_checking", "ssh_host_key_checking"], true),
      ansible_ssh_args: [...options, ...args].map((word) => quote(word)).join(" "),
      ...setAll(["ssh_common_args", "ssh_extra_args", "scp_extra_args", "sftp_extra_args"], ""),
    },
    replacedVars: {
      ...becomeAliases,
      ...{
        ansible_connection: "ssh",
        ansible_ssh_host: login.address,
        ansible_ssh_port: port,
        ansible_ssh_user: user,
      },
      ...setAll(["private_key", "ssh_private_key"], null),
    },
    loginEnv: {
      argument: controlPath,
      variables: { ...Object.fromEntries(added), CONN3X_SEVERAL_LOGINS: "1" },
    },
    async release() {
      command.release();
      for (const name of readdirSync(directory).filter((one) => one.startsWith("s-"))) {
        const exit = ["-F", "none", "-o", `ControlPath=${join(directory, name)}`, "-O", "exit", "host"];
        await once(startProgram("ssh", exit, { stdio: "ignore" }), "exit").catch(() => {});
      }
      await remove();
    },
  };
}

/** Returns an object that gives one value to several variables, whose names lack the prefix `ansible_`. */
export const setAll = (names: readonly string[], value: Plain): PlainObject =>
  Object.fromEntries(names.map((name) => [`ansible_${name}`, value]));

const becomePasswordAliases = ["become_pass", "sudo_pass", "su_pass", "doas_pass"];

/** Ansible disables these methods unless it has the password itself. */
const passwordOptions = [
  "PasswordAuthentication=yes",
  "KbdInteractiveAuthentication=yes",
  "PreferredAuthentications=publickey,keyboard-interactive,password",
];
