/** @module Servers that send a trickle of data, so that they are never idle but never finish. */
import type { Socket } from "node:net";
import { type Attacker, type Channel, imitateShellStartup, type Victim } from "./hostile-server.ts";
import { data, message, packet, text, u32 } from "./packets.ts";

/** The delay between two writes, in milliseconds. */
const pause = 200;

export const dripsGreeting: Attacker = {
  does: "sends its greeting one byte at a time",
  connected(socket: Socket) {
    const timer = setInterval(() => socket.write("x"), pause);
    socket.on("close", () => clearInterval(timer));
  },
};

export const dripsBanners: Attacker = {
  does: "sends occasional banners and never completes the login",
  authenticating: (victim) => drip(victim, packet(message.banner, text("wait"), text(""))),
};

export const dripsBeforeShell: Attacker = {
  does: "prints one byte at a time instead of starting a shell",
  command: (victim, { id }) => drip(victim, data(id, "x")),
};

export const dripsResponse: Attacker = {
  does: "responds one byte at a time",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => drip(victim, data(channel.id, "x"))),
};

export const dripsAfterExit: Attacker = {
  does: "keeps printing single bytes after the command has exited",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => {
      exit(victim, channel);
      drip(victim, data(channel.id, "x"));
    }),
};

function exit(victim: Victim, { id }: Channel): void {
  victim.send(packet(message.request, u32(id), text("exit-status"), Buffer.from([0]), u32(0)));
}

function drip(victim: Victim, bytes: Buffer): void {
  const timer = setInterval(() => {
    if (victim.gone()) clearInterval(timer);
    else victim.send(bytes);
  }, pause);
}
