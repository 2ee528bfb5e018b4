/**
 * @module TCP relays before a host: one that makes it seem far away, for kernels that cannot delay packets (netem), and one
 * that stalls an upload.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface Relay {
  readonly address: "127.0.0.1";
  readonly port: number;
  /** Ends the relay and all that goes through it. */
  close(): Promise<void>;
}

interface Target {
  readonly address: string;
  readonly port: number;
}

/** Passes on what comes in, and its end, `delay` milliseconds later. */
function carry(from: Socket, to: Socket, delay: number): void {
  // Timers of one duration fire in the order in which they were set, so pieces keep theirs.
  from.on("data", (piece) => void setTimeout(() => to.writable && to.write(piece), delay));
  from.on("end", () => void setTimeout(() => to.end(), delay));
  from.on("error", () => to.destroy());
}

/**
 * Listens on loopback and relays to a host, as if the way there and back took `roundTrip` milliseconds. Connecting itself
 * succeeds at once, for the kernel does that; but the host sees the connection, and what came over it, only after a round
 * trip and a half, as it would with TCP's three-way handshake. Loss and bandwidth are not imitated.
 */
export const delayingRelay = (target: Target, roundTrip: number): Promise<Relay> =>
  startRelay(target, (near, dial) => {
    const early: Buffer[] = [];
    const collect = (piece: Buffer) => void early.push(piece);
    near.on("data", collect);
    setTimeout(() => {
      if (near.destroyed) return;
      const far = dial();
      near.off("data", collect);
      for (const piece of early) far.write(piece);
      carry(near, far, roundTrip / 2);
      carry(far, near, roundTrip / 2);
    }, 1.5 * roundTrip);
  });

/**
 * Listens on loopback and relays to a host. Once a connection has brought it `bytes`, the host gets nothing more of it, not
 * even its end: a test can act in the middle of an upload without racing it.
 */
export const stallingRelay = (target: Target, bytes: number): Promise<Relay> =>
  startRelay(target, (near, dial) => {
    const far = dial();
    const isStalled = () => near.bytesRead > bytes;
    near.on("data", (piece) => isStalled() || far.write(piece));
    near.on("end", () => isStalled() || far.end());
    far.pipe(near);
  });

/** @param serve is called for each connection; `dial` opens its counterpart to the host */
async function startRelay(target: Target, serve: (near: Socket, dial: () => Socket) => void): Promise<Relay> {
  const open = new Set<Socket>();
  const keep = (socket: Socket): Socket => {
    open.add(socket);
    socket.on("close", () => open.delete(socket));
    socket.on("error", () => socket.destroy());
    return socket.setNoDelay();
  };
  const dial = () => keep(connect({ host: target.address, port: target.port, allowHalfOpen: true }));
  const server = createServer({ allowHalfOpen: true }, (near) => serve(keep(near), dial));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    close: async () => {
      for (const socket of open) socket.destroy();
      server.close();
      await once(server, "close");
    },
  };
}
