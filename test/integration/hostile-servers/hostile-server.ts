/**
 * @module An SSH server on the loopback interface that accepts every login and then carries out an attack. The attacks
 * are defined in the other files of this folder.
 */
import { spawn } from "node:child_process";
import type { AddressInfo, Server, Socket } from "node:net";
import { createServer } from "node:net";
import type { AuthContext, Connection, ServerChannel } from "ssh2";
import ssh2 from "ssh2";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";

/** The server's connection to a client under attack, after the key exchange. */
export interface Victim {
  readonly client: Connection;
  readonly socket: Socket;
  /**
   * Encrypts and sends one raw packet, which consists of a message number and its payload (RFC 4253, section 6).
   * @returns false if the packet was buffered because the client is reading too slowly
   */
  send(packet: Buffer): boolean;
  /** Resolves when the send buffer is empty. */
  drained(): Promise<void>;
  /** Checks whether the connection is closed for writing. */
  gone(): boolean;
}

export interface Attacker {
  /** A description of the attack for test titles. It completes the phrase "a server that". */
  readonly does: string;
  /** Handles the raw TCP connection instead of the SSH server. */
  connected?(socket: Socket): void;
  /** Handles authentication attempts, which are otherwise all accepted. */
  authenticating?(victim: Victim, attempt: AuthContext): void;
  /** The password that the client uses in addition to its key. */
  readonly password?: string;
  /**
   * Called when the client requests a command, before the server confirms the request.
   * @param id the client's channel number
   */
  requested?(victim: Victim, id: number): void;
  /** The maximum packet size that the server advertises, in bytes. Defaults to that of `ssh2`. */
  readonly packetSize?: number;
  /** Whether some requests may succeed despite the attack. */
  readonly mayAnswer?: boolean;
  /** Returns the packets to send in place of each outgoing packet after the login. */
  mutate?(payload: Buffer): readonly Buffer[];
  /** Called when the client opens a forwarded connection through this server. */
  forwarding?(victim: Victim, channel: Channel): void;
  /** Called instead of running a command. */
  command?(victim: Victim, channel: Channel, command: string): void;
}

/** An open channel to the client under attack. */
export interface Channel {
  readonly stream: ServerChannel;
  /** The client's number for the channel. */
  readonly id: number;
}

export interface HostileServer {
  readonly login: SshLoginSettings;
  close(): Promise<void>;
}

/** The internals of an `ssh2` server connection that its type declarations omit. */
interface ConnectionInternals {
  readonly _sock: Socket;
  readonly _protocol: {
    channelOpenConfirm(remote: number, local: number, window: number, packetSize: number): void;
    readonly _cipher: { encrypt(packet: Buffer): void };
    /** Set during a key exchange. */
    readonly _kexinit?: unknown;
    readonly _packetRW: {
      readonly write: {
        readonly allocStart: number;
        alloc(size: number): Buffer;
        finalize(p: Buffer): Buffer;
      };
    };
  };
}

interface ChannelInfo {
  readonly outgoing: { readonly id: number };
}

function createVictim(client: Connection): Victim {
  const { _sock: socket, _protocol: protocol } = client as unknown as ConnectionInternals;
  const gone = (): boolean => socket.destroyed || !socket.writable;
  return {
    client,
    socket,
    gone,
    send(packet) {
      if (gone()) return false;
      const { write } = protocol._packetRW;
      const buffer = write.alloc(packet.length);
      packet.copy(buffer, write.allocStart);
      protocol._cipher.encrypt(write.finalize(buffer));
      return !socket.writableNeedDrain;
    },
    drained: () =>
      new Promise((resolve) => {
        if (gone() || !socket.writableNeedDrain) return void setImmediate(resolve);
        const done = (): void => {
          socket.off("drain", done).off("close", done);
          resolve();
        };
        socket.on("drain", done).on("close", done);
      }),
  };
}

/**
 * Sends packets until the client disconnects.
 * @param make creates each packet
 */
export async function sendForever(victim: Victim, make: () => Buffer): Promise<void> {
  while (!victim.gone()) {
    for (let i = 0; i < 64 && victim.send(make()); i++);
    await victim.drained();
  }
}

/** Starts a hostile server on a free port of 127.0.0.1. */
export async function startHostileServer(attacker: Attacker): Promise<HostileServer> {
  const hostKey = generateKeyPair();
  const sockets = new Set<Socket>();
  const ssh = new ssh2.Server({ hostKeys: [hostKey.private] }, (client) => {
    client.on("error", () => {});
    const victim = createVictim(client);
    client.on("authentication", (attempt) => {
      if (attacker.authenticating) attacker.authenticating(victim, attempt);
      else attempt.accept();
    });
    if (attacker.packetSize !== undefined) advertisePacketSize(client, attacker.packetSize);
    if (attacker.mutate) client.on("ready", () => sendMutated(client, attacker.mutate!));
    if (attacker.forwarding)
      client.on("tcpip", (accept) => {
        const stream = accept();
        stream.on("error", () => {});
        attacker.forwarding!(victim, { stream, id: (stream as unknown as ChannelInfo).outgoing.id });
      });
    serveSessions(attacker, victim);
  });
  const tcp: Server = attacker.connected
    ? createServer((socket) => {
        socket.on("error", () => {});
        attacker.connected!(socket);
      })
    : (ssh as unknown as { _srv: Server })._srv;
  tcp.on("connection", (socket: Socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.on("close", () => sockets.delete(socket));
  });
  await new Promise<void>((resolve) => tcp.listen(0, "127.0.0.1", resolve));
  return {
    login: resolveLogin({
      address: "127.0.0.1",
      port: (tcp.address() as AddressInfo).port,
      host: "hostile",
      user: "anybody",
      hostKey: hostKey.public,
      privateKey: generateKeyPair().private,
      agent: false,
      password: attacker.password,
      sshConfigFile: "none",
      connectTimeout: 3,
    }),
    close: () =>
      new Promise((resolve) => {
        tcp.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  };
}

function sendMutated(client: Connection, mutate: (payload: Buffer) => readonly Buffer[]): void {
  const { _protocol: protocol } = client as unknown as ConnectionInternals;
  const { _cipher: cipher } = protocol;
  const encrypt = cipher.encrypt.bind(cipher);
  cipher.encrypt = (whole) => {
    // RFC 4253, section 6: a packet consists of its length, the padding length, the payload and the padding.
    const size = whole.readUInt32BE(0) - whole[4]! - 1;
    for (const payload of mutate(Buffer.from(whole.subarray(5, 5 + size)))) {
      if (payload.length === 0) continue;
      const { write } = protocol._packetRW;
      const buffer = write.alloc(payload.length);
      if (protocol._kexinit !== undefined) return encrypt(whole);
      payload.copy(buffer, write.allocStart);
      encrypt(write.finalize(buffer));
    }
  };
}

function advertisePacketSize(client: Connection, size: number): void {
  const { _protocol: protocol } = client as unknown as ConnectionInternals;
  const confirm = protocol.channelOpenConfirm.bind(protocol);
  protocol.channelOpenConfirm = (remote, local, window) => confirm(remote, local, window, size);
}

function serveSessions(attacker: Attacker, victim: Victim): void {
  victim.client.on("session", (accept) => {
    const session = accept();
    session.on("exec", (acceptExec, _reject, { command }) => {
      attacker.requested?.(victim, (session as unknown as { _chanInfo: ChannelInfo })._chanInfo.outgoing.id);
      const stream = acceptExec();
      stream.on("error", () => {});
      stream.stderr.on("error", () => {});
      const channel = { stream, id: (stream as unknown as ChannelInfo).outgoing.id };
      if (attacker.command) attacker.command(victim, channel, command);
      else runCommandNormally(channel, command);
    });
  });
}

/** Runs the client's command like a normal server, for attacks that do not replace commands. */
function runCommandNormally({ stream }: Channel, command: string): void {
  const child = spawn("/bin/sh", ["-c", command], { stdio: "pipe" });
  child.stdin.on("error", () => {});
  stream.on("data", (chunk: Buffer) => child.stdin.write(chunk));
  stream.on("end", () => child.stdin.end());
  stream.on("close", () => child.kill("SIGKILL"));
  child.stdout.on("data", (chunk: Buffer) => stream.writable && stream.write(chunk));
  child.stderr.on("data", (chunk: Buffer) => stream.stderr.writable && stream.stderr.write(chunk));
  child.on("close", (code) => {
    if (!stream.writable) return;
    stream.exit(code ?? 255);
    stream.end();
  });
}

/**
 * Imitates the startup of the session's shell.
 * @param then called after the startup with the token that prefixes the shell's output markers
 */
export function imitateShellStartup(
  { stream }: Channel,
  command: string,
  then: (token: string) => void,
): void {
  let received = "";
  let isUp = false;
  stream.write(`${/READY-[0-9a-f]+/.exec(command)?.[0]}\n`);
  stream.on("data", (chunk: Buffer) => {
    if (isUp) return;
    received += chunk.toString("latin1");
    const token = /echo (conn3x-[0-9a-f]+)-s;/.exec(received)?.[1];
    if (token === undefined) return;
    isUp = true;
    stream.write(`${token}-s\n`);
    stream.stderr.write(`${token}-s\n`);
    setImmediate(then, token);
  });
}
