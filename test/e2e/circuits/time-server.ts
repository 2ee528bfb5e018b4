/** @module A stratum 1 SNTP server (RFC 4330) that serves this machine's time. */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

const millisecondsFrom1900To1970 = 2_208_988_800_000n;

/** Starts the server on a free port of the given address. */
export async function startTimeServer(address: string): Promise<Socket> {
  const socket = createSocket("udp4", (request, client) => {
    const reply = Buffer.alloc(48);
    const [version4Server, stratum, precisionLog2] = [0x24, 1, -6];
    reply.set([version4Server, stratum, request[2]!, precisionLog2]);
    const now = BigInt.asUintN(64, ((BigInt(Date.now()) + millisecondsFrom1900To1970) << 32n) / 1000n);
    const [reference, originate, receive, transmit] = [16, 24, 32, 40];
    for (const field of [reference, receive, transmit]) reply.writeBigUInt64BE(now, field);
    request.copy(reply, originate, transmit);
    socket.send(reply, client.port, client.address);
  });
  await once(socket.bind(0, address), "listening");
  return socket;
}
