import type { CommandOperation, CommandResponse } from "../../framework/index.ts";
import {
  type CommandSource,
  commandText,
  invocation,
  type Surroundings,
  writtenInvocation,
} from "./invocation.ts";
import { masker, type Secrets } from "./secrets.ts";

/** Everything that determines how a command runs. */
export interface Command extends CommandSource, Surroundings, Secrets {
  /** In seconds. */
  readonly timeout?: number | null;
  readonly success_codes?: readonly number[] | null;
  readonly creates?: string | null;
}

/** Returns the command that a step, handler or data source configures. */
export const configuredCommand = (settings: Command, isSet: (name: "interpreter") => boolean): Command =>
  isSet("interpreter") ? settings : { ...settings, interpreter: null };

/** Returns the operation that runs a command. */
export function runCommand(settings: Command): CommandOperation {
  const { stdin, timeout, success_codes: codes } = settings;
  return {
    do: "command",
    script: invocation(settings, commandText(settings)),
    written: writtenInvocation(settings, commandText(settings)),
    ...(typeof stdin === "string" ? { stdin: Buffer.from(stdin, "utf8") } : {}),
    ...(typeof timeout === "number" ? { timeout } : {}),
    // What makes the same is the same work, though its text was edited meanwhile.
    ...(typeof settings.creates === "string" ? { work: `creates ${settings.creates}` } : {}),
    purpose: "run the command",
    subject: "the command",
    accept: codes ?? [0],
    shown: masker(settings),
  };
}

/** Bytes of a stream that are stored: what is longer keeps its end. */
const longestStored = 256 * 1024;

/** The last bytes of a text, from the beginning of a character on. */
function endOf(text: string): string {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length <= longestStored) return text;
  let start = bytes.length - longestStored;
  while ((bytes[start]! & 0xc0) === 0x80) start++;
  return bytes.toString("utf8", start);
}

/** The computed attributes: what it printed, unless that is secret, and its status. */
export function resultOf(settings: Secrets, answer: CommandResponse) {
  const mask = masker(settings);
  // Masked before it is cut: the cut may go through a secret.
  const text = (stream: Buffer) =>
    settings.sensitive === true ? null : endOf(mask(stream.toString("utf8")));
  return { stdout: text(answer.stdout), stderr: text(answer.stderr), exit_code: answer.status, ran: true };
}
