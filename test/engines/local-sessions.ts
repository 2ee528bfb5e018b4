/**
 * @module Simulates hosts by replacing the SSH transport with a local shell. All higher layers are the real ones. Every
 * host is this machine, so each host must use different paths.
 */
import { spawn } from "node:child_process";
import type { Session, SessionPool } from "../../src/host/ssh/session.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import type { Connection, Transport } from "../../src/host/ssh/transport/transport.ts";

export interface LocalSessions extends SessionPool {
  /** Returns the number of query batches sent to all hosts. Each batch is one round trip. */
  readonly flushes: () => number;
}

export function localSessions(): LocalSessions {
  const pool = createSessionPool({ transport: localTransport });
  const sessions = new Set<Session>();
  return {
    session(login) {
      const session = pool.session(login);
      sessions.add(session);
      return session;
    },
    close: () => pool.close(),
    flushes: () => [...sessions].reduce((sum, { counters }) => sum + counters.flushes, 0),
  };
}

const localTransport: Transport = { connect: async () => localConnection() };

function localConnection(): Connection {
  let finish: () => void = () => undefined;
  const ended = new Promise<undefined>((resolve) => {
    finish = () => resolve(undefined);
  });
  const stops = new Set<() => void>();
  return {
    ended,
    async open(command, events) {
      const child = spawn("/bin/sh", ["-c", command], { stdio: "pipe" });
      const stop = (): void => void child.kill("SIGKILL");
      let silent = false;
      stops.add(stop);
      child.stdout.on("data", (chunk) => silent || events.stdout(chunk));
      child.stderr.on("data", (chunk) => silent || events.stderr(chunk));
      child.stdin.on("error", () => undefined);
      child.on("close", (status) => {
        stops.delete(stop);
        if (silent) return;
        events.exit(status ?? 137);
        events.closed(undefined);
      });
      return {
        write: (data) => void child.stdin.write(data),
        end: () => void child.stdin.end(),
        close: () => {
          silent = true;
          stop();
        },
      };
    },
    async end() {
      for (const stop of stops) stop();
      finish();
    },
  };
}
