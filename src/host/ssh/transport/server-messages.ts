/**
 * @module Captures messages of the server that `ssh2` does not expose during a login: text sent instead of the SSH greeting,
 * PAM messages without a prompt, the reason for a disconnect, and partial success of a key.
 */
import type { Duplex } from "node:stream";
import type { Client } from "ssh2";

/** Called as it comes, before `ssh2` acts on it. */
export interface ServerMessageEvents {
  /** A text for people. */
  message(text: string): void;
  /** The answer to an offer: what else the host takes, and whether the offer was good for a part (RFC 4252, 5.1). */
  authFailure(methods: readonly string[], partial: boolean): void;
  /** The host wants another password. */
  wantsNewPassword(): void;
}

/** Characters that are taken of lines before SSH. */
const maxGreetingLength = 1000;

/** Lines that are no SSH: RFC 4253, 4.2 allows them before it, and sshd says there why it takes nobody. */
export function captureGreeting(stream: Duplex, reported: (text: string) => void): void {
  let greeting = "";
  const take = (chunk: Buffer): void => {
    greeting += chunk.toString("latin1", 0, maxGreetingLength);
    const start = greeting.search(/^SSH-/m);
    if (start < 0 && greeting.length < maxGreetingLength) return;
    end();
  };
  const end = (): void => {
    stream.off("data", take).off("end", end).off("close", end);
    const text = greeting.replace(/^SSH-[\s\S]*/m, "");
    if (text.trim() !== "") reported(Buffer.from(text, "latin1").toString("utf8"));
    greeting = "";
  };
  // In front of the listeners that report what the end means.
  stream.on("data", take).prependListener("end", end).prependListener("close", end);
}

type Handler = (protocol: unknown, ...values: readonly unknown[]) => void;

const protocolHandlers = (client: Client): Record<string, Handler> | undefined =>
  (client as unknown as { _protocol?: { _handlers?: Record<string, Handler> } })._protocol?._handlers;

/**
 * `ssh2` has OpenSSH's sshd sign with every host key that it announces, and verifies each: for `UpdateHostKeys`, which nothing
 * here does. It refuses a request that it does not know.
 *
 * @param client has begun to connect
 */
export function ignoreAnnouncedKeys(client: Client): void {
  const handlers = protocolHandlers(client);
  const handle = handlers?.GLOBAL_REQUEST;
  if (handle !== undefined)
    handlers!.GLOBAL_REQUEST = (protocol, _name, wantsReply) => handle(protocol, "", wantsReply);
}

/** Listens to messages of the protocol. @param client has begun to connect */
export function captureServerMessages(client: Client, events: ServerMessageEvents): void {
  const handlers = protocolHandlers(client);
  if (handlers === undefined) return;
  const intercept = (name: string, listen: (...values: readonly unknown[]) => void): void => {
    const handle = handlers[name];
    handlers[name] = (protocol, ...values) => {
      listen(...values);
      handle?.(protocol, ...values);
    };
  };
  const record = (text: unknown): void => {
    if (typeof text === "string" && text.trim() !== "") events.message(text);
  };
  intercept("USERAUTH_BANNER", record);
  intercept("DISCONNECT", (_reason, description) => record(description));
  intercept("USERAUTH_FAILURE", (methods, partial) =>
    events.authFailure(Array.isArray(methods) ? methods.map(String) : [], partial === true),
  );
  intercept("USERAUTH_INFO_REQUEST", (name, instructions, prompts) => {
    // With questions they are for who answers.
    if (Array.isArray(prompts) && prompts.length > 0) return;
    record(name);
    record(instructions);
  });
  intercept("USERAUTH_PASSWD_CHANGEREQ", (prompt) => {
    record(prompt);
    events.wantsNewPassword();
  });
}
