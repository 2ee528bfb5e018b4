/** @module Jump hosts that tamper with forwarded connections. */
import { type Attacker, sendForever } from "./hostile-server.ts";
import { data, endOfFile, extendedData } from "./packets.ts";

const block = Buffer.alloc(30_000, "x");

export const jumpFloods: Attacker = {
  does: "floods the forwarded connection",
  forwarding: (victim, { id }) => void sendForever(victim, () => data(id, block)),
};

export const jumpEnds: Attacker = {
  does: "sends data on the forwarded connection after EOF",
  forwarding(victim, { id }) {
    victim.send(endOfFile(id));
    victim.send(extendedData(id, "more"));
    victim.send(data(id, "more"));
  },
};

export const jumpDrips: Attacker = {
  does: "forwards one byte at a time",
  forwarding(victim, { id }) {
    const timer = setInterval(() => {
      if (victim.gone()) clearInterval(timer);
      else victim.send(data(id, "x"));
    }, 200);
  },
};
