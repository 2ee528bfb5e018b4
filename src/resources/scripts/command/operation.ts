import type { CommandOperation, CommandResponse } from "../../framework/index.ts";
import {
  buildInvocation,
  buildMaskedInvocation,
  type CommandSource,
  commandText,
  type ExecutionSettings,
} from "./invocation.ts";
import { createOutputMasker, type SecretSettings } from "./secrets.ts";

/** Everything that determines how a command runs. */
export interface Command extends CommandSource, ExecutionSettings, SecretSettings {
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
    script: buildInvocation(settings, commandText(settings)),
    written: buildMaskedInvocation(settings, commandText(settings)),
    ...(typeof stdin === "string" ? { stdin: Buffer.from(stdin, "utf8") } : {}),
    ...(typeof timeout === "number" ? { timeout } : {}),
    // What makes the same is the same work, though its text was edited meanwhile.
    ...(typeof settings.creates === "string" ? { work: `creates ${settings.creates}` } : {}),
    purpose: "run the command",
    subject: "the command",
    accept: codes ?? [0],
    shown: createOutputMasker(settings),
  };
}

/** Bytes of a stream that are stored: what is longer keeps its end. */
const maxStoredBytes = 256 * 1024;

/** The last bytes of a text, from the beginning of a character on. */
function truncateToTail(text: string): string {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length <= maxStoredBytes) return text;
  let start = bytes.length - maxStoredBytes;
  while ((bytes[start]! & 0xc0) === 0x80) start++;
  return bytes.toString("utf8", start);
}

/** The computed attributes: what it printed, unless that is secret, and its status. */
export function toResultAttributes(settings: SecretSettings, response: CommandResponse) {
  const mask = createOutputMasker(settings);
  // Masked before it is cut: the cut may go through a secret.
  const text = (stream: Buffer) =>
    settings.sensitive === true ? null : truncateToTail(mask(stream.toString("utf8")));
  return {
    stdout: text(response.stdout),
    stderr: text(response.stderr),
    exit_code: response.status,
    ran: true,
  };
}
