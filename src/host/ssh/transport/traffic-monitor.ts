/**
 * @module Limits the unsolicited traffic that a host may send (ignored packets, requests, banners), and the data queued for a
 * host that does not read.
 */
import type { Duplex } from "node:stream";

export interface TrafficMonitor {
  /** Counts bytes that somebody asked for. */
  wanted(bytes: number): void;
}

/** Bytes that may come without having been asked for. */
const maxUnsolicitedBytes = 16 * 1024 * 1024;
/** A packet with one byte of output takes 44 bytes and more (RFC 4253, 6): as many are no excess. */
const packetOverhead = 64;
/** Bytes that wait to be read by the host. A channel holds its own back by its window. */
const maxUnreadBytes = 64 * 1024 * 1024;

/**
 * To be called when the socket has been paused: what comes before its reader listens would be lost.
 * @param onExcess called once with what the host does, in words that follow "the connection was lost:"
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
      excess("it sent more than 16 MiB of unsolicited data");
    else if (socket.writableLength > maxUnreadBytes)
      excess("it stopped reading the data that was sent to it");
  });
  return {
    wanted(bytes) {
      wanted += bytes;
    },
  };
}
