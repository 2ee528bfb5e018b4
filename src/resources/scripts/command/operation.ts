import { type CommandOperation, type CommandResponse, omissionPrefix } from "../../framework/index.ts";
import {
  buildInvocation,
  buildMaskedInvocation,
  type CommandCodeSettings,
  type CommandUserAndEnvSettings,
  commandText,
} from "./invocation.ts";
import { type CommandSecretSettings, createOutputMasker, createResultMasker } from "./secrets.ts";

/** The settings that determine how a command runs. */
export interface CommandRunSettings
  extends CommandCodeSettings,
    CommandUserAndEnvSettings,
    CommandSecretSettings {
  /** The time limit in seconds. */
  readonly timeout?: number | null;
  readonly success_codes?: readonly number[] | null;
  readonly creates?: string | null;
}

/** Returns the settings for running a command, with `interpreter` reset to null unless the user set it explicitly. */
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
    truncatesOutput: true,
    shown: createOutputMasker(settings),
    showsProgress: settings.sensitive !== true,
  };
}

/**
 * The maximum number of bytes of stdout, and of stderr, to store in the state. Only the end of longer output is kept.
 */
const maxStoredBytes = 256 * 1024;

/** Shortens a string to a notice and its last {@link maxStoredBytes} bytes, without splitting a UTF-8 character. */
export function truncateToTail(text: string): string {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length <= maxStoredBytes) return text;
  let start = bytes.length - maxStoredBytes;
  while ((bytes[start]! & 0xc0) === 0x80) start++;
  return `${omissionPrefix}all but the last 256 KiB)\n${bytes.toString("utf8", start)}`;
}

/**
 * Converts a command's result into attributes such as `stdout` and `exit_code`. Secrets in the output are masked, and
 * the output is null if `sensitive` is set.
 */
export function toResultAttributes(
  settings: CommandSecretSettings,
  response: CommandResponse,
  shorten = truncateToTail,
) {
  const mask = createResultMasker(settings);
  // The output is masked before it is truncated, because truncation could split a secret.
  const text = (stream: Buffer) => {
    const isCut = response.truncated && stream.length > maxStoredBytes;
    return settings.sensitive === true ? null : shorten(mask(stream.toString("utf8"), isCut));
  };
  return {
    stdout: text(response.stdout),
    stderr: text(response.stderr),
    exit_code: response.status,
    ran: true,
  };
}
