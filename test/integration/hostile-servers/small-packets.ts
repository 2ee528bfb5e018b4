/**
 * @module Servers that advertise a tiny maximum packet size. With a size of zero, `ssh2` would split its data forever.
 */
import type { Attacker } from "./hostile-server.ts";

export const zeroPacketSize: Attacker = { does: "advertises a maximum packet size of zero", packetSize: 0 };

export const oneBytePacketSize: Attacker = {
  does: "advertises a maximum packet size of one byte",
  packetSize: 1,
};
