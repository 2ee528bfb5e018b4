/**
 * @module Conn3x's embedded engine does not support `TF_CLI_ARGS`. This module reports an error if that variable
 * contains an option that would be unsafe to ignore.
 * Source: https://opentofu.org/docs/cli/config/environment-variables/#tf_cli_args-and-tf_cli_args_name
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Engine } from "../../engine/index.ts";
import type { CommandDefinition } from "../command.ts";
import type { ParsedOptions } from "./option.ts";
import type { EngineOption } from "./shared-options.ts";

/**
 * The options in `TF_CLI_ARGS` that are safe to ignore, because they affect neither the plan nor the state. CI systems
 * often set them globally.
 */
const harmlessOptions: ReadonlySet<string> = new Set([
  "auto-approve",
  "compact-warnings",
  "concise",
  "consolidate-errors",
  "consolidate-warnings",
  "input",
  "lock",
  "lock-timeout",
  "no-color",
  "plugin-dir",
  "upgrade",
]);

/**
 * Checks `TF_CLI_ARGS` and `TF_CLI_ARGS_command` for options that the embedded engine cannot safely ignore. For
 * example, ignoring `-target` would apply changes that the user did not request.
 * @returns an error for the first such option, or undefined if it is safe to continue. The check is skipped for
 *   OpenTofu and Terraform, which read these variables themselves.
 */
export function checkEnvironmentArguments(
  command: Pick<CommandDefinition, "name">,
  commandOptions: ParsedOptions<never>,
  engine: Engine,
  environment: NodeJS.ProcessEnv,
): Diagnostic | undefined {
  // `lint` only reads a finished plan, so no option can change what it does.
  const usesEngine =
    command.name !== "lint" && commandOptions.declaring<EngineOption>("engine") !== undefined;
  if (!usesEngine || engine.capabilities.readsEnvironmentArguments) return undefined;
  for (const variable of ["TF_CLI_ARGS", `TF_CLI_ARGS_${command.name.replace(/[ -]/g, "_")}`]) {
    const options = [...(environment[variable] ?? "").matchAll(/(?:^|\s)["']?--?([a-z][a-z-]*)/g)];
    const name = options.map((match) => match[1]!).find((option) => !harmlessOptions.has(option));
    if (name !== undefined)
      return errorDiagnostic(
        "unsupported-environment-option",
        `Unsupported option in ${variable}`,
        `${variable} contains -${name}, but the embedded engine reads options only from the command line. Pass the option on the command line and unset the variable, or use -engine=tofu.`,
      );
  }
  return undefined;
}
