/** @module Servers that send data after EOF. Node's streams report this as an error in the reading process. */
import { type Attacker, asFarAsShell } from "./hostile-server.ts";
import { data, endOfFile, extendedData } from "./packets.ts";

export const errorsAfterEnd: Attacker = {
  does: "sends stderr data after EOF",
  command(victim, channel, command) {
    asFarAsShell(channel, command, () => {
      victim.send(endOfFile(channel.id));
      victim.send(extendedData(channel.id, "more"));
    });
  },
};

export const outputAfterEnd: Attacker = {
  does: "sends stdout data after EOF",
  command(victim, channel, command) {
    asFarAsShell(channel, command, () => {
      victim.send(endOfFile(channel.id));
      for (let i = 0; i < 5; i++) victim.send(data(channel.id, "more"));
    });
  },
};

export const errorsAfterEndAtOnce: Attacker = {
  does: "sends EOF and stderr data before accepting the command",
  requested(victim, id) {
    victim.send(endOfFile(id));
    victim.send(extendedData(id, "more"));
  },
};
