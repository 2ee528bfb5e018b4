/**
 * @module Captures messages of the server that `ssh2` does not expose during a login: text sent instead of the SSH greeting,
 * PAM messages without a prompt, the reason for a disconnect, and partial success of a key.
 */
import type { Duplex } from "node:stream";
import type { Client } from "ssh2";

/** Called as it comes, before `ssh2` acts on it. */
export interface Overheard {
  /** A text for people. */
  reported(text: string): void;
  /** The answer to an offer: what else the host takes, and whether the offer was good for a part (RFC 4252, 5.1). */
  answered(methods: readonly string[], partial: boolean): void;
  /** The host wants another password. */
  wantsNewPassword(): void;
}

/** Characters that are taken of lines before SSH. */
const longestGreeting = 1000;

/** Lines that are no SSH: RFC 4253, 4.2 allows them before it, and sshd says there why it takes nobody. */
export function overhearGreeting(stream: Duplex, reported: (text: string) => void): void {
  let greeting = "";
  const take = (chunk: Buffer): void => {
    greeting += chunk.toString("latin1", 0, longestGreeting);
    const start = greeting.search(/^SSH-/m);
    if (start < 0 && greeting.length < longestGreeting) return;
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

const handlersOf = (client: Client): Record<string, Handler> | undefined =>
  (client as unknown as { _protocol?: { _handlers?: Record<string, Handler> } })._protocol?._handlers;

/**
 * `ssh2` has OpenSSH's sshd sign with every host key that it announces, and verifies each: for `UpdateHostKeys`, which nothing
 * here does. It refuses a request that it does not know.
 *
 * @param client has begun to connect
 */
export function ignoreAnnouncedKeys(client: Client): void {
  const handlers = handlersOf(client);
  const handle = handlers?.GLOBAL_REQUEST;
  if (handle !== undefined)
    handlers!.GLOBAL_REQUEST = (protocol, _name, wantsReply) => handle(protocol, "", wantsReply);
}

/** Listens to messages of the protocol. @param client has begun to connect */
export function overhear(client: Client, heard: Overheard): void {
  const handlers = handlersOf(client);
  if (handlers === undefined) return;
  const before = (name: string, listen: (...values: readonly unknown[]) => void): void => {
    const handle = handlers[name];
    handlers[name] = (protocol, ...values) => {
      listen(...values);
      handle?.(protocol, ...values);
    };
  };
  const record = (text: unknown): void => {
    if (typeof text === "string" && text.trim() !== "") heard.reported(text);
  };
  before("USERAUTH_BANNER", record);
  before("DISCONNECT", (_reason, description) => record(description));
  before("USERAUTH_FAILURE", (methods, partial) =>
    heard.answered(Array.isArray(methods) ? methods.map(String) : [], partial === true),
  );
  before("USERAUTH_INFO_REQUEST", (name, instructions, prompts) => {
    // With questions they are for who answers.
    if (Array.isArray(prompts) && prompts.length > 0) return;
    record(name);
    record(instructions);
  });
  before("USERAUTH_PASSWD_CHANGEREQ", (prompt) => {
    record(prompt);
    heard.wantsNewPassword();
  });
}
