/**
 * @module Passes environment variables to a new container. `--env-file` allows only one line per variable, so a
 * multi-line value is passed as an argument instead. A multi-line secret is passed through the environment of the
 * engine's process.
 */

import { knownEntries, lines, type Script, script } from "../../framework/index.ts";
import { containsNewline } from "./schema.ts";
import type { ContainerSpec } from "./settings-label.ts";

/**
 * Returns a script that runs `podman create` or `docker create` in a subshell and passes it the container's environment
 * variables.
 *
 * @param create a function that builds the command, given the `--env` and `--env-file` options
 */
export function withVariables(spec: ContainerSpec, create: (options: readonly string[]) => Script): Script {
  const [plain, secrets] = [knownEntries(spec.environment), knownEntries(spec.secret_environment)];
  const multiline = [...plain, ...secrets].filter(([, value]) => containsNewline(value));
  const exported = multiline.filter((entry) => spec.isEnvironmentSensitive || secrets.includes(entry));
  const file = [
    ...[...plain, ...secrets].filter(([, value]) => !containsNewline(value)).map((entry) => entry.join("=")),
    ...exported.map(([name]) => name),
  ];
  const options = multiline
    .filter((entry) => !exported.includes(entry))
    .map((entry) => `--env=${entry.join("=")}`);
  return script`(
${lines(exported.map((entry) => script`export ${entry.join("=")}`))}
printf '%s\n' ${file.join("\n")} | ${create([...options, "--env-file=/dev/stdin"])}
)`;
}
