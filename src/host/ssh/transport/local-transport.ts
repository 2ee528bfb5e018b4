/** @module A transport that manages the local machine without SSH, by running each command as a local process. */

import { userInfo } from "node:os";
import { startProgram } from "../../../platform/process/start.ts";
import { deferred } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { createProcessChannel, type ProcessChannel, waitForSpawn } from "./process-channel.ts";
import type { Connection, Transport } from "./transport.ts";

export function createLocalTransport(): Transport {
  return {
    async connect(login, signal) {
      // Waiting for one tick lets the caller abort immediately after the call.
      await new Promise((next) => setImmediate(next));
      if (signal.aborted) throw closedError(login);
      const { username, shell, homedir } = userInfo();
      if (login.user !== username && !login.defaulted?.includes("user")) {
        throw new HostError(
          "login_settings",
          login.host,
          `The "local" transport runs as ${username} and cannot log in as ${login.user}`,
          "Remove the user setting. To run as another user, set become and become_user.",
        );
      }
      return localConnection(login, shell ?? "/bin/sh", homedir);
    },
  };
}

function localConnection(login: SshLoginSettings, shell: string, home: string): Connection {
  const ended = deferred<undefined>();
  const channels = new Set<ProcessChannel>();
  let isEnded = false;
  return {
    ended: ended.promise,
    async open(command, events, terminal) {
      if (isEnded) throw closedError(login);
      if (terminal) {
        const message = `${login.becomeMethod} requires a terminal, which the "local" transport does not provide`;
        throw new HostError(
          "become_refused",
          login.host,
          message,
          `Configure ${login.becomeMethod} to work without a terminal, or run Conn3x as ${login.becomeUser}.`,
        );
      }
      // Like sshd, start the command in a new process group, so that signals to its group do not reach Conn3x.
      const child = startProgram(shell, ["-c", command], { cwd: home, detached: true, stdio: "pipe" });
      await waitForSpawn(child, login.host, `The shell ${shell} in ${home}`);
      const channel = createProcessChannel(
        child,
        {
          ...events,
          closed(lost) {
            channels.delete(channel);
            events.closed(lost);
          },
        },
        async () => undefined,
      );
      channels.add(channel);
      return channel;
    },
    async end() {
      if (isEnded) return;
      isEnded = true;
      for (const channel of channels) channel.reportConnectionLoss(closedError(login));
      ended.resolve(undefined);
    },
  };
}

function closedError(login: SshLoginSettings): HostError {
  return new HostError("closed", login.host, `The connection to ${login.host} was closed`);
}
