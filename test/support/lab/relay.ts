/** @module TCP relays in front of a host. One adds latency on kernels without netem, and the other stalls an upload. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface Relay {
  readonly address: "127.0.0.1";
  readonly port: number;
  /** Stops the relay and closes all its connections. */
  close(): Promise<void>;
}

export interface DelayingRelay extends Relay {
  /**
   * Returns the number of consecutive round trips since the last call, including TCP's handshake. Data counts as a
   * response to all data that its sender had received, so the count is exact only if the latency is longer than the
   * intervals between the responses to one batch of requests.
   */
  takeRoundTrips(): number;
}

/** A logical clock: the number of the latest round trip from which one end of a connection has received data. */
interface RoundTripClock {
  trip: number;
}

interface Target {
  readonly address: string;
  readonly port: number;
}

/**
 * Forwards data and the end of the stream after `delay` milliseconds.
 * @param getTrip returns the number of the round trip to which the data that is being sent belongs
 * @param receiver the clock that the data advances, unless the receiver has stopped waiting by closing its end
 */
function forwardWithDelay(
  from: Socket,
  to: Socket,
  delay: number,
  getTrip: () => number,
  receiver: RoundTripClock,
): void {
  const deliver = (piece: Buffer, trip: number) => {
    if (!to.writable) return;
    if (!to.readableEnded) receiver.trip = Math.max(receiver.trip, trip);
    to.write(piece);
  };
  // Timers with the same duration fire in creation order, so the chunks stay in order.
  from.on("data", (piece) => void setTimeout(deliver, delay, piece, getTrip()));
  from.on("end", () => void setTimeout(() => to.end(), delay));
  from.on("error", () => to.destroy());
}

/**
 * Starts a loopback relay to a host that simulates a round-trip time of `roundTrip` milliseconds. The kernel accepts a
 * connection immediately, but the host receives it and its first data only after 1.5 round trips, as with TCP's
 * three-way handshake. Packet loss and bandwidth are not simulated.
 */
export async function delayingRelay(target: Target, roundTrip: number): Promise<DelayingRelay> {
  const client: RoundTripClock = { trip: 0 };
  const relay = await startRelay(target, (near, dial) => {
    // The host's first data follows the handshake, so it completes the second round trip.
    const host: RoundTripClock = { trip: client.trip + 2 };
    const early: Buffer[] = [];
    const collect = (piece: Buffer) => void early.push(piece);
    near.on("data", collect);
    setTimeout(() => {
      if (near.destroyed) return;
      const far = dial();
      near.off("data", collect);
      for (const piece of early) far.write(piece);
      forwardWithDelay(near, far, roundTrip / 2, () => client.trip + 1, host);
      forwardWithDelay(far, near, roundTrip / 2, () => host.trip, client);
    }, 1.5 * roundTrip);
  });
  return {
    ...relay,
    takeRoundTrips() {
      const { trip } = client;
      client.trip = 0;
      return trip;
    },
  };
}

/**
 * Starts a loopback relay to a host that stops forwarding a connection, including its end, after `bytes` bytes from the
 * client. This lets a test act in the middle of an upload without a race.
 */
export const stallingRelay = (target: Target, bytes: number): Promise<Relay> =>
  startRelay(target, (near, dial) => {
    const far = dial();
    const isStalled = () => near.bytesRead > bytes;
    near.on("data", (piece) => isStalled() || far.write(piece));
    near.on("end", () => isStalled() || far.end());
    far.pipe(near);
  });

/** Starts a loopback relay that calls `serve` for each connection. `dial` opens the matching connection to the host. */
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
