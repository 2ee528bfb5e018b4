/** @module Passes the login of a session on to Ansible, with the options of the OpenSSH transport. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { startProgram } from "../../platform/process/start.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { quote } from "../shell/script.ts";
import {
  createPrivateAgentPool,
  loadEffectiveLogin,
  prepareOpensshCommand,
  type ReadOnlySession,
} from "../ssh/index.ts";

/** The settings with which Ansible reaches a host. */
export interface AnsibleConnection {
  /** The connection variables, which may contain the become password. */
  readonly vars: PlainObject;
  /** The `become` keywords of the play. Variables would override those of the role's tasks. */
  readonly keywords: PlainObject;
  readonly env: NodeJS.ProcessEnv;
  /** Closes the connection that Ansible has left open. */
  release(): Promise<void>;
}

/** The variables with which an inventory could change the login. Ansible treats null as unset. */
const unsetVariables = Object.fromEntries(
  `ssh_host ssh_port ssh_user ssh_pass ssh_password password ssh_private_key_file private_key_file private_key
  become become_user become_method become_pass sudo_user sudo_pass su_user su_pass doas_user doas_pass`
    .split(/\s+/)
    .map((name) => [`ansible_${name}`, null]),
);

const agents = createPrivateAgentPool();

/**
 * @param directory a private directory for the control socket and the helper programs
 * @throws HostError if a setting of the login is invalid
 */
export async function prepareConnection(
  session: ReadOnlySession,
  directory: string,
): Promise<AnsibleConnection> {
  // An earlier step may have moved sshd or replaced its key.
  const { login, passphrases } = session.access.describeLogin?.() ?? { login: session.login };
  const keywords = { become: login.become, become_method: login.becomeMethod };
  const common = { ...unsetVariables, ansible_become_password: login.becomePassword ?? null };
  if (login.transport === "local")
    return {
      keywords,
      vars: { ...common, ansible_connection: "local" },
      env: process.env,
      release: async () => {},
    };
  const { user, port } = await loadEffectiveLogin(login);
  const command = await prepareOpensshCommand(login, directory, { agents, passphrases });
  const socket = join(directory, "s");
  // The first value of an option wins, so Ansible's own options cannot override these.
  const options = [
    ...[
      "ControlMaster=auto",
      "ControlPersist=60",
      `ControlPath=${socket}`,
      "ForwardAgent=no",
      "RemoteCommand=none",
    ],
    ...(login.password === undefined ? [] : passwordOptions),
  ].flatMap((option) => ["-o", option]);
  // scp and sftp get the same arguments, and have other meanings for these two.
  const args = command.args.filter(
    (_, i, all) => ![all[i], all[i - 1]].some((one) => one === "-p" || one === "-l"),
  );
  return {
    keywords,
    vars: {
      ...common,
      ansible_connection: "ssh",
      ansible_host: login.address,
      ansible_port: port,
      ansible_user: user,
      ansible_ssh_executable: "ssh",
      ansible_ssh_args: [...options, ...args].map((word) => quote(word)).join(" "),
      ansible_ssh_common_args: "",
      ansible_ssh_extra_args: "",
      ...{ ansible_scp_executable: "scp", ansible_scp_extra_args: "" },
      ...{ ansible_sftp_executable: "sftp", ansible_sftp_extra_args: "" },
    },
    env: { ...command.env, CONN3X_SEVERAL_LOGINS: "1" },
    async release() {
      command.release();
      const exit = ["-F", "none", "-o", `ControlPath=${socket}`, "-O", "exit", "host"];
      if (existsSync(socket))
        await once(startProgram("ssh", exit, { stdio: "ignore" }), "exit").catch(() => {});
    },
  };
}

/** Ansible disables these methods unless it has the password itself. */
const passwordOptions = [
  "PasswordAuthentication=yes",
  "KbdInteractiveAuthentication=yes",
  "PreferredAuthentications=publickey,keyboard-interactive,password",
];
