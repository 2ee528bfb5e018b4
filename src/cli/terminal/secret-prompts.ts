/** @module Prompts for login secrets: the password for `-ask-become-pass` and the passphrases of private keys. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SessionPoolOptions } from "../../host/ssh/index.ts";
import type { BooleanOptionSpec, ParsedOptions } from "../command-line/option.ts";
import type { HostConnectionOption, InteractiveInputOption } from "../command-line/shared-options.ts";
import { canPromptHidden, promptHidden, promptOnControllingTerminal } from "./hidden-input.ts";

export type PromptedSecrets = Pick<SessionPoolOptions, "promptForPassphrase" | "becomePassword">;

/**
 * Prompts for the become password if `-ask-become-pass` is set, and enables passphrase prompts if a terminal is
 * available.
 * @returns the options for `createSessionPool`, or an error if the password is empty or cannot be prompted for
 */
export async function promptForSecrets(
  options: ParsedOptions<HostConnectionOption>,
): Promise<PromptedSecrets | Diagnostic> {
  const sendsInput = options.declaring<BooleanOptionSpec<"stdin">>("stdin")?.flag("stdin") === true;
  const hasTerminal = sendsInput ? process.stderr.isTTY === true : canPromptHidden();
  const readSecret = sendsInput ? promptOnControllingTerminal : promptHidden;
  const canPrompt =
    hasTerminal && options.declaring<InteractiveInputOption>("input")?.flag("input") !== false;
  const prompt = canPrompt ? { promptForPassphrase: readSecret } : {};
  if (!options.flag("ask-become-pass")) return prompt;
  const becomePassword = canPrompt ? await readSecret("Become password: ") : undefined;
  return becomePassword === undefined || becomePassword === ""
    ? missingPasswordError(canPrompt)
    : { ...prompt, becomePassword };
}

export const isPromptError = (secrets: PromptedSecrets | Diagnostic): secrets is Diagnostic =>
  "severity" in secrets;

const missingPasswordError = (canPrompt: boolean): Diagnostic =>
  canPrompt
    ? errorDiagnostic(
        "missing-become-password",
        "Missing become password",
        "No password was entered at the prompt, so nothing was changed. Enter the password, or run the command without -ask-become-pass.",
      )
    : errorDiagnostic(
        "become-password-prompt-unavailable",
        "Cannot prompt for the become password",
        "-ask-become-pass requires a terminal. It does not read from a pipe and cannot be combined with -input=false. Instead, assign a sensitive variable to become_password in the ssh block.",
      );
