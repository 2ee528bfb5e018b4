/** @module Servers that send an endless stream of packets other than command output. */
import { type Attacker, imitateShellStartup, sendForever } from "./hostile-server.ts";
import { message, packet, text } from "./packets.ts";

const block = Buffer.alloc(30_000, "x");
const banner = packet(message.banner, text(block), text(""));
const ignored = packet(message.ignore, text(block));
const request = packet(message.globalRequest, text("nonsense@example.org"), Buffer.from([1]));

export const endlessBanners: Attacker = {
  does: "floods the client with banners and never completes the login",
  authenticating: (victim) => void sendForever(victim, () => banner),
};

export const endlessIgnored: Attacker = {
  does: "floods the client with SSH_MSG_IGNORE packets",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => void sendForever(victim, () => ignored)),
};

export const endlessRequests: Attacker = {
  does: "sends endless global requests and never reads the replies",
  command: (victim, channel, command) =>
    imitateShellStartup(channel, command, () => {
      victim.socket.pause();
      void sendForever(victim, () => request);
    }),
};

export const endlessGreeting: Attacker = {
  does: "sends an endless greeting that is not SSH",
  connected(socket) {
    const more = (): void => {
      while (!socket.destroyed && socket.write(`${"x".repeat(1000)}\r\n`));
    };
    socket.on("drain", more);
    more();
  },
};
