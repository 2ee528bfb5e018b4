/**
 * @module Protects against misbehaving hosts. It limits how much unsolicited data a host may send, such as banners or
 * ignored packets, and how much outgoing data may queue up if a host stops reading.
 */
import type { Duplex } from "node:stream";

export interface TrafficMonitor {
  /**
   * Counts bytes of expected data, such as command output, so that they are exempt from the limit on unsolicited
   * traffic.
   */
  recordRequestedBytes(bytes: number): void;
}

/** The maximum amount of unsolicited data that a host may send. */
const maxUnsolicitedBytes = 16 * 1024 * 1024;
/**
 * The bytes of SSH protocol overhead that are tolerated for each byte of command output. A packet that carries a single
 * byte is at least 44 bytes long (RFC 4253, 6).
 */
const packetOverhead = 64;
/**
 * The maximum amount of outgoing data that may be queued on the socket. Channel data is limited separately by SSH flow
 * control.
 */
const maxUnreadBytes = 64 * 1024 * 1024;

/**
 * Monitors the traffic on a socket. Call it only after the socket has been paused, because data would otherwise be lost
 * before its reader is attached.
 * @param onExcess called once if a limit is exceeded, with a phrase that completes "the connection was lost:"
 */
export function watchTraffic(socket: Duplex, onExcess: (why: string) => void): TrafficMonitor {
  let received = 0;
  let wanted = 0;
  let over = false;
  const excess = (why: string): void => {
    over = true;
    onExcess(why);
  };
  socket.on("data", (chunk: Buffer) => {
    received += chunk.length;
    if (over) return;
    if (received - wanted > maxUnsolicitedBytes + packetOverhead * wanted)
      excess("the host sent more than 16 MiB of unsolicited data");
    else if (socket.writableLength > maxUnreadBytes)
      excess("the host stopped reading the data that Conn3x sent");
  });
  return {
    recordRequestedBytes(bytes) {
      wanted += bytes;
    },
  };
}
