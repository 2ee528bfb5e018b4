import type { CommandOperation, CommandResponse } from "../../framework/index.ts";
import {
  buildInvocation,
  buildMaskedInvocation,
  type CommandSource,
  commandText,
  type ExecutionSettings,
} from "./invocation.ts";
import { createOutputMasker, type SecretSettings } from "./secrets.ts";

/** The settings that determine how a command runs. */
export interface CommandRunSettings extends CommandSource, ExecutionSettings, SecretSettings {
  /** The time limit in seconds. */
  readonly timeout?: number | null;
  readonly success_codes?: readonly number[] | null;
  readonly creates?: string | null;
}

/**
 * Returns the command that a step, handler or data source configures. The interpreter is null unless the user set it
 * explicitly.
 */
export const configuredCommand = (
  settings: CommandRunSettings,
  isSet: (name: "interpreter") => boolean,
): CommandRunSettings => (isSet("interpreter") ? settings : { ...settings, interpreter: null });

/** Returns the operation that runs a command. */
export function runCommand(settings: CommandRunSettings): CommandOperation {
  const { stdin, timeout, success_codes: codes } = settings;
  return {
    do: "command",
    script: buildInvocation(settings, commandText(settings)),
    written: buildMaskedInvocation(settings, commandText(settings)),
    ...(typeof stdin === "string" ? { stdin: Buffer.from(stdin, "utf8") } : {}),
    ...(typeof timeout === "number" ? { timeout } : {}),
    // Use the `creates` path as the key that prevents concurrent duplicate runs, so that the key stays the same if the
    // command is edited.
    ...(typeof settings.creates === "string" ? { work: `creates ${settings.creates}` } : {}),
    purpose: "run the command",
    subject: "the command",
    accept: codes ?? [0],
    shown: createOutputMasker(settings),
  };
}

/** The maximum number of bytes that are stored for each output stream. Longer output is truncated at the start. */
const maxStoredBytes = 256 * 1024;

/** Returns at most the last {@link maxStoredBytes} bytes of a string, without splitting a UTF-8 character. */
function truncateToTail(text: string): string {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length <= maxStoredBytes) return text;
  let start = bytes.length - maxStoredBytes;
  while ((bytes[start]! & 0xc0) === 0x80) start++;
  return bytes.toString("utf8", start);
}

/** Returns the computed attributes for a command's response. The output is masked, or null if it is sensitive. */
export function toResultAttributes(settings: SecretSettings, response: CommandResponse) {
  const mask = createOutputMasker(settings);
  // The output is masked before it is truncated, because truncation could split a secret.
  const text = (stream: Buffer) =>
    settings.sensitive === true ? null : truncateToTail(mask(stream.toString("utf8")));
  return {
    stdout: text(response.stdout),
    stderr: text(response.stderr),
    exit_code: response.status,
    ran: true,
  };
}
