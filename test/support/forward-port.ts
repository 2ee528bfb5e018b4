/** @module Lets a lab's network reach a server that listens on the controller's loopback interface. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";

export interface ForwardedPort {
  /** The address in the lab's network, as `HOST:PORT`. */
  readonly address: string;
  /** Stops accepting connections. */
  close(): void;
}

/** Forwards a free port of the controller's address on a lab's bridge to a port of the loopback interface. */
export async function forwardPort(
  { prefix }: { readonly prefix: string },
  port: number,
): Promise<ForwardedPort> {
  const gateway = `${prefix}.1`;
  const server = createServer({ noDelay: true }, (socket) =>
    pipeline(socket, connect({ port, host: "127.0.0.1", noDelay: true }), socket, () => {}),
  );
  await once(server.listen(0, gateway), "listening");
  return {
    address: `${gateway}:${(server.address() as AddressInfo).port}`,
    close: () => void server.close(),
  };
}
