/**
 * @module Waits for the remote shell to start on a new SSH channel. Earlier output, such as a login banner, is
 * discarded unless the shell fails to start, in which case it is used in the error message.
 */
import { createBecomeDialogue, needsDialogue } from "../auth/become-prompt.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { Channel, ChannelEvents } from "../transport/transport.ts";
import type { OutputStreamName, ShellEvents } from "./output-marker-reader.ts";
import { createMarkReader } from "./output-marker-reader.ts";
import { bootstrapLine, type ShellEnvironmentSetup } from "./shell-command-lines.ts";
import { shellStartError } from "./shell-start-errors.ts";

export interface ShellStartup {
  /** The command line to execute on the channel. */
  readonly bootstrap: string;
  /** The event handlers to pass when opening the SSH channel. */
  readonly channelEvents: ChannelEvents;
  /** Resolves when the host signals that input can be sent to the shell. Rejects if start-up fails or times out. */
  readonly ready: Promise<void>;
  /** Resolves when the remote shell has run its first line of input. Rejects if start-up fails or times out. */
  readonly up: Promise<void>;
  /** Attaches the newly opened SSH channel and starts the timeout for the shell to start. */
  attach(channel: Channel): void;
  /** Stops listening to the SSH channel and cancels the start-up timeout. */
  leave(): void;
  /** Returns the output that has arrived on stdout or stderr since the last marker line. */
  rest(stream: OutputStreamName, maxBytes?: number): Buffer;
  truncate(stream: OutputStreamName, maxBytes: number): boolean;
  /** Returns the `performance.now()` time at which the host last sent data. */
  lastActivity(): number;
  /** Returns the total number of bytes received. */
  received(): number;
}

/** The number of characters of each stream that are kept for error messages. */
const maxTranscriptLength = 2000;
/**
 * The limit for output before the shell starts, such as from start-up files, the message of the day and password
 * prompts.
 */
const maxStartupBytes = 256 * 1024;
/** How long to wait for remaining output after the exit status has arrived. */
const exitGraceMs = 300;

/** The settings for starting a shell on a channel. */
export interface ShellStartupSettings {
  readonly login: SshLoginSettings;
  readonly environment: ShellEnvironmentSetup;
  /** Whether the channel has a terminal, which merges stdout and stderr. */
  readonly terminal: boolean;
  /** A random string that the login shell echoes to signal that the login has completed. */
  readonly nonce: string;
  /** The random prefix of the marker lines that delimit each command's output. */
  readonly token: string;
}

export function createShellStartup(settings: ShellStartupSettings, events: ShellEvents): ShellStartup {
  const { login, environment, terminal, nonce, token } = settings;
  const ready = deferred<void>();
  const up = deferred<void>();
  const printed = { stdout: "", stderr: "" };
  const executed = { stdout: false, stderr: false };
  let stage: "login" | "become" | "shell" | "up" | "over" = "login";
  let status: number | undefined;
  let lastActivity = performance.now();
  let received = 0;
  let channel: Channel | undefined;
  let timer: NodeJS.Timeout | undefined;

  /** The number of bytes that arrived before the shell started. */
  let startupBytes = 0;

  const giveUp = (why: "timeout" | "ended" | "flood" | HostError): void => {
    if (stage === "up" || stage === "over") return;
    const end = {
      stage,
      why,
      status,
      printed,
      terminal,
      hasSentPassword: dialogue?.hasSentPassword() ?? false,
    } as const;
    const error = why instanceof HostError ? why : shellStartError(login, { ...end, why });
    stage = "over";
    clearTimeout(timer);
    dialogue?.close();
    ready.reject(error);
    up.reject(error);
    channel?.close();
  };

  const enterShell = (): void => {
    stage = "shell";
    ready.resolve();
  };
  const dialogue = needsDialogue(login, terminal)
    ? createBecomeDialogue(login, environment, terminal, {
        send: (data) => channel?.write(Buffer.from(data)),
        up(rest) {
          printed.stdout = "";
          printed.stderr = "";
          enterShell();
          readers.stdout.push(rest);
        },
        refused: (error) => giveUp(error),
      })
    : undefined;
  const greeting = createMarkReader(nonce, (_before, label) => {
    // An sshd forced command may echo the whole command line, including the nonce. Only a line that ends right after
    // the nonce is the real ready signal.
    if (label !== "" || stage !== "login") return;
    if (!dialogue) return enterShell();
    stage = "become";
    if (!terminal) channel?.write(Buffer.from(`${dialogue.command}\n`));
  });
  const onMark = (stream: OutputStreamName, content: Buffer, label: string): void => {
    // stdout and stderr are not synchronised, so one may deliver a whole result before the other delivers its start-up
    // marker.
    if (executed[stream]) return void events.mark(stream, content, label);
    executed[stream] = label === "-s";
    if (!executed.stdout || !executed.stderr || stage === "over") return;
    stage = "up";
    clearTimeout(timer);
    up.resolve();
  };
  /**
   * Determines whether a marker belongs to stdout or stderr when a terminal has merged them. The second start-up marker
   * (`-s`) and END markers without an exit status belong to stderr.
   */
  const streamOf = (stream: OutputStreamName, label: string): OutputStreamName =>
    terminal && (/^-e\d+$/.test(label) || (label === "-s" && executed.stdout)) ? "stderr" : stream;
  const reader = (stream: OutputStreamName) =>
    createMarkReader(
      token,
      (content, label) => onMark(streamOf(stream, label), content, label),
      (chunk) => {
        if (executed[stream]) events.output?.(stream, chunk);
      },
    );
  const readers = { stdout: reader("stdout"), stderr: reader("stderr") };

  const onData = (stream: OutputStreamName, chunk: Buffer): void => {
    lastActivity = performance.now();
    received += chunk.length;
    if (stage === "over") return;
    if (stage !== "up") {
      const last = chunk.subarray(-maxTranscriptLength).toString("latin1");
      printed[stream] = (printed[stream] + last).slice(-maxTranscriptLength);
    }
    if (stage === "login" || stage === "become") {
      startupBytes += chunk.length;
      if (startupBytes > maxStartupBytes) {
        giveUp("flood");
        return;
      }
    }
    dispatch(stream, chunk);
    if (!isEntered()) return;
    if (stream === "stdout") events.stdoutAvailable?.(readers.stdout.take);
    if (readers.stdout.size() + readers.stderr.size() > events.maxBytes()) {
      // The host can send much more until the channel is closed, and none of it may be buffered.
      stage = "over";
      events.flooded();
    } else events.printed?.(stream);
  };
  const isEntered = (): boolean => stage === "shell" || stage === "up";
  const dispatch = (stream: OutputStreamName, chunk: Buffer): void => {
    if (stage === "become") return void dialogue?.push(stream, chunk);
    if (stage !== "login" || stream === "stderr") return void readers[stream].push(chunk);
    greeting.push(chunk);
    const entered = stage as string;
    if (entered === "shell") readers.stdout.push(greeting.rest());
    else if (entered === "become") dialogue?.push("stdout", greeting.rest());
  };

  return {
    bootstrap:
      dialogue && terminal
        ? `echo ${nonce}; ${dialogue.command}`
        : bootstrapLine(nonce, login, environment, dialogue !== undefined),
    channelEvents: {
      stdout: (chunk) => onData("stdout", chunk),
      stderr: (chunk) => onData("stderr", chunk),
      exit(code) {
        status = code;
        lastActivity = performance.now();
        if (stage === "up") events.exited?.(code);
        else setTimeout(() => giveUp("ended"), exitGraceMs);
      },
      closed(lost) {
        const wasUp = stage === "up";
        giveUp(lost ?? "ended");
        if (wasUp) events.ended(lost, status);
        stage = "over";
      },
    },
    ready: ready.promise,
    up: up.promise,
    attach(opened) {
      channel = opened;
      // One timeout covers login, privilege escalation and shell start-up together, so that a slow host cannot take the
      // full timeout for each of them.
      timer = setTimeout(() => giveUp("timeout"), toTimerDelay(login.connectTimeout));
    },
    leave() {
      stage = "over";
      dialogue?.close();
      clearTimeout(timer);
    },
    rest: (stream, maxBytes) => readers[stream].rest(maxBytes),
    truncate: (stream, maxBytes) => readers[stream].truncate(maxBytes),
    lastActivity: () => lastActivity,
    received: () => received,
  };
}
