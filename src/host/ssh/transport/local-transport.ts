/** @module A transport that manages the local machine without SSH, by running each command as a local process. */

import { getLocalUser } from "../../../platform/process/local-user.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { closedError, HostError } from "../host-error.ts";
import { getHostEnvironment } from "./host-environment.ts";
import { waitForSpawn } from "./process-channel.ts";
import { createProcessConnection } from "./process-connection.ts";
import type { Transport } from "./transport.ts";

export function createLocalTransport(): Transport {
  return {
    async connect(login, signal) {
      // Waiting for one tick lets the caller abort immediately after the call.
      await new Promise((next) => setImmediate(next));
      if (signal.aborted) throw closedError(login);
      const { name, shell, home } = getLocalUser();
      if (login.user !== name && !login.defaulted?.includes("user")) {
        throw new HostError(
          "login_settings",
          login.host,
          `The "local" transport runs as ${name} and cannot log in as ${login.user}`,
          "Remove the user setting. To run as another user, set become and become_user.",
        );
      }
      return createProcessConnection(login, {
        name: 'the "local" transport',
        user: name,
        async start(command) {
          // Like sshd, start the command in a new process group, so that signals to its group do not reach Conn3x.
          const options = { cwd: home, env: getHostEnvironment(), detached: true, stdio: "pipe" } as const;
          const child = startProgram(shell, ["-c", command], options);
          await waitForSpawn(child, login.host, `The shell ${shell} in ${home}`);
          return child;
        },
      });
    },
  };
}
