/**
 * @module Passes passwords and passphrases to the system's `ssh` through an askpass program that reads them from its
 * environment (ssh(1), SSH_ASKPASS). The secrets never appear in arguments or files.
 */

import { writeFile } from "../../../platform/files/write.ts";
import { quote } from "../../shell/script.ts";
import type { SshLoginSettings } from "../login/login.ts";
import askpassScript from "./askpass.sh";

type LoginSecrets = Pick<SshLoginSettings, "password" | "passphrase">;

/**
 * Checks whether the SSH settings include a password or passphrase that must be passed to `ssh` through SSH_ASKPASS.
 */
export const hasAskpassSecret = ({ password, passphrase }: LoginSecrets): boolean =>
  password !== undefined || passphrase !== undefined;

const askpass = `#!/bin/sh\n${askpassScript}\n`;

/**
 * Writes the askpass program. `path` must be in a private directory, because the program records its attempts there.
 */
export const writeAskpass = (path: string): Promise<void> => writeFile(path, askpass, { mode: 0o700 });

/**
 * Returns the environment variables that make `ssh` use the askpass program.
 * @param logins the secrets of the target host and then of its jump hosts. `CONN3X_HOP` is an index into this list.
 */
export function askpassEnvironment(program: string, logins: readonly LoginSecrets[]): NodeJS.ProcessEnv {
  const variables = logins.flatMap(({ password, passphrase }, index) => [
    [`CONN3X_PASSWORD_${index}`, password ?? ""],
    [`CONN3X_PASSPHRASE_${index}`, passphrase ?? ""],
  ]);
  return {
    SSH_ASKPASS: program,
    SSH_ASKPASS_REQUIRE: "force",
    DISPLAY: process.env.DISPLAY ?? ":0",
    CONN3X_HOP: "0",
    ...Object.fromEntries(variables),
  };
}

/**
 * Writes a `$SHELL` wrapper that stops a ProxyJump or ProxyCommand from using the target host's password. `ssh` starts
 * both through `$SHELL`, and they inherit SSH_ASKPASS, so the password could otherwise be sent to the jump host.
 *
 * @param path the file to write, which must be in a private directory
 * @returns the environment variables for `ssh`
 */
export async function writeProxyShell(path: string): Promise<NodeJS.ProcessEnv> {
  const shell = quote(process.env.SHELL || "/bin/sh");
  await writeFile(path, `#!/bin/sh\nexport CONN3X_IN_PROXY=1\nexec ${shell} "$@"\n`, { mode: 0o700 });
  return { SHELL: path, CONN3X_IN_PROXY: "" };
}
