/** @module A TCP proxy for tests that freezes or drops connections to an SSH host on demand. */
import type { AddressInfo, Socket } from "node:net";
import { connect, createServer } from "node:net";

export interface FaultProxy {
  readonly port: number;
  /** Returns the number of connections that have been accepted. */
  accepted(): number;
  /** Stops forwarding in both directions but keeps the connections open, like a suspended host. */
  freeze(): void;
  /** Resumes forwarding, starting with the buffered data. */
  thaw(): void;
  /** Closes all connections without an SSH disconnect message. */
  cut(): void;
  /** Calls a function for each chunk from the host. If it returns true, the chunk is lost and all connections are cut. */
  cutWhen(test: () => boolean): void;
  close(): Promise<void>;
}

/**
 * Starts a fault proxy on a free local port.
 * @param target the port on 127.0.0.1 to forward to
 * @param dropFirst the number of initial connections to close immediately
 */
export async function startFaultProxy(target: number, dropFirst = 0): Promise<FaultProxy> {
  const pairs = new Set<readonly [Socket, Socket]>();
  let accepted = 0;
  let frozen = false;
  let isLost = (): boolean => false;
  const server = createServer((near) => {
    accepted++;
    // The drops alternate between a TCP reset and a normal close.
    if (accepted <= dropFirst) return accepted % 2 === 1 ? near.resetAndDestroy() : near.destroy();
    const far = connect(target, "127.0.0.1");
    const pair = [near, far] as const;
    pairs.add(pair);
    const end = (): void => {
      near.destroy();
      far.destroy();
      pairs.delete(pair);
    };
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on("data", (chunk) => (from === far && isLost() ? cut() : to.write(chunk)));
      from.on("close", end);
      from.on("error", end);
      if (frozen) from.pause();
    }
    return undefined;
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const each = (act: (socket: Socket) => void): void => {
    for (const pair of pairs) pair.forEach(act);
  };
  const cut = (): void => each((socket) => socket.destroy());
  return {
    port: (server.address() as AddressInfo).port,
    accepted: () => accepted,
    freeze() {
      frozen = true;
      each((socket) => socket.pause());
    },
    thaw() {
      frozen = false;
      each((socket) => socket.resume());
    },
    cut,
    cutWhen(test) {
      isLost = test;
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        cut();
      }),
  };
}
