/** @module Servers that send endless command output. */
import {
  type Attacker,
  type Channel,
  imitateShellStartup,
  sendForever,
  type Victim,
} from "./hostile-server.ts";
import { data, extendedData } from "./packets.ts";

const block = Buffer.alloc(32_000, "x");

export const endlessOutput: Attacker = {
  does: "floods stdout",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => flood(victim, data(channel.id, block))),
};

export const endlessErrors: Attacker = {
  does: "floods stderr",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => flood(victim, extendedData(channel.id, block))),
};

export const endlessMark: Attacker = {
  does: "sends an endless output marker",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, (token) => {
      victim.send(data(channel.id, `${token}-b`));
      flood(victim, data(channel.id, block));
    }),
};

export const endlessBeforeShell: Attacker = {
  does: "floods stdout instead of starting a shell",
  command: (victim, channel: Channel) => flood(victim, data(channel.id, block)),
};

/** Sends a packet repeatedly, ignoring the channel's flow control window. */
const flood = (victim: Victim, packet: Buffer): void => void sendForever(victim, () => packet);
