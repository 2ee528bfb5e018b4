/** @module Servers that send data after EOF. Node's streams report this as an error in the reading process. */
import { type Attacker, imitateShellStartup } from "./hostile-server.ts";
import { data, endOfFile, extendedData } from "./packets.ts";

export const stderrAfterEof: Attacker = {
  does: "sends stderr data after EOF",
  command(victim, channel, command) {
    imitateShellStartup(channel, command, () => {
      victim.send(endOfFile(channel.id));
      victim.send(extendedData(channel.id, "more"));
    });
  },
};

export const stdoutAfterEof: Attacker = {
  does: "sends stdout data after EOF",
  command(victim, channel, command) {
    imitateShellStartup(channel, command, () => {
      victim.send(endOfFile(channel.id));
      for (let i = 0; i < 5; i++) victim.send(data(channel.id, "more"));
    });
  },
};

export const stderrAfterEarlyEof: Attacker = {
  does: "sends EOF and stderr data before accepting the command",
  requested(victim, id) {
    victim.send(endOfFile(id));
    victim.send(extendedData(id, "more"));
  },
};
