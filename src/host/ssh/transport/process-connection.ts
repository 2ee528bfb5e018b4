/** @module Implements a connection whose channels are processes on the controller. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { deferred } from "../concurrency.ts";
import { closedError, HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { createProcessChannel, type ProcessChannel } from "./process-channel.ts";
import type { Connection } from "./transport.ts";

export interface ProcessConnectionOptions {
  /** The name of the transport in messages, such as `the "local" transport`. */
  readonly name: string;
  /** The user that the commands run as. */
  readonly user: string;
  /** Starts a process that runs a command line, and resolves once it has been spawned. */
  start(command: string): Promise<ChildProcessWithoutNullStreams>;
  /** Returns an error if a process exited with this status because the host is gone. */
  whyLost?(status: number): Promise<HostError | undefined>;
}

export interface ProcessConnection extends Connection {
  /** Ends the connection, and reports the error to its open channels. */
  lose(error: HostError): void;
}

export function createProcessConnection(
  login: SshLoginSettings,
  { name, user, start, whyLost = async () => undefined }: ProcessConnectionOptions,
): ProcessConnection {
  const ended = deferred<HostError | undefined>();
  const channels = new Set<ProcessChannel>();
  let reason: HostError | undefined;
  const lose = (error: HostError): void => {
    if (reason) return;
    reason = error;
    for (const channel of channels) channel.reportConnectionLoss(error);
    ended.resolve(error.code === "closed" ? undefined : error);
  };
  return {
    user,
    ended: ended.promise,
    async open(command, events, terminal) {
      if (reason) throw reason;
      if (terminal)
        throw new HostError(
          "become_refused",
          login.host,
          `${login.becomeMethod} requires a terminal, which ${name} does not provide`,
          `Configure ${login.becomeMethod} to work without a terminal, or connect as ${login.becomeUser}.`,
        );
      const channel = createProcessChannel(
        await start(command),
        {
          ...events,
          closed(lost) {
            channels.delete(channel);
            events.closed(lost);
          },
        },
        whyLost,
      );
      channels.add(channel);
      return channel;
    },
    lose,
    end: async () => lose(closedError(login)),
  };
}
