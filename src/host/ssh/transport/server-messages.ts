/**
 * @module Captures server messages that the `ssh2` library does not expose while logging in: text sent before the SSH
 * version line, informational PAM messages, the reason for a disconnect, and partial authentication success.
 */
import type { Duplex } from "node:stream";
import type { Client } from "ssh2";

/** The callbacks for server messages. Each is called before `ssh2` handles the message. */
export interface ServerMessageEvents {
  /** Called with a human-readable message from the server. */
  message(text: string): void;
  /**
   * Called when the server rejects an authentication attempt, with the methods that may be tried next. `partial` is
   * true if the credential was valid but another one is also required (RFC 4252, 5.1).
   */
  authFailure(methods: readonly string[], partial: boolean): void;
  /** Called when the host requires a password change. */
  wantsNewPassword(): void;
}

/** The maximum number of characters that are captured before the SSH version line. */
const maxGreetingLength = 1000;

/**
 * Captures the lines before the SSH version line (RFC 4253, 4.2), in which sshd explains why it rejects connections.
 */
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
  // Prepend the listeners, so that the server's message is captured before the closed stream is reported as an error.
  stream.on("data", take).prependListener("end", end).prependListener("close", end);
}

type Ssh2MessageHandler = (protocol: unknown, ...values: readonly unknown[]) => void;

const protocolHandlers = (client: Client): Record<string, Ssh2MessageHandler> | undefined =>
  (client as unknown as { _protocol?: { _handlers?: Record<string, Ssh2MessageHandler> } })._protocol
    ?._handlers;

/**
 * Makes `ssh2` ignore the host keys that sshd announces. `ssh2` would request and verify a signature for each key,
 * which is only useful for `UpdateHostKeys`. Clearing the name of the request makes `ssh2` reject it as unknown.
 * @param client a client on which `connect` has been called
 */
export function ignoreAnnouncedKeys(client: Client): void {
  const handlers = protocolHandlers(client);
  const handle = handlers?.GLOBAL_REQUEST;
  if (handle !== undefined)
    handlers!.GLOBAL_REQUEST = (protocol, _name, wantsReply) => handle(protocol, "", wantsReply);
}

/**
 * Intercepts the protocol messages that explain a failed login.
 * @param client a client on which `connect` has been called
 */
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
    // Skip requests that contain prompts, because the keyboard-interactive handler already reports their text.
    if (Array.isArray(prompts) && prompts.length > 0) return;
    record(name);
    record(instructions);
  });
  intercept("USERAUTH_PASSWD_CHANGEREQ", (prompt) => {
    record(prompt);
    events.wantsNewPassword();
  });
}
