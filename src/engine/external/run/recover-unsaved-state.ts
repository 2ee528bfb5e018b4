/**
 * @module Recovers a state that an external engine failed to save. The engine dumps such a state into its JSON output,
 * which the user never sees. Conn3x writes it to a fallback file or, failing that, lists its instances in an error.
 * Source: OpenTofu and Terraform, `views/json_view.go`, `StateDump`
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { instanceAddress, resourceAddress } from "../../../values/address.ts";
import { jsonText } from "../../../values/json/json.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { arrayAt, keyAt, objectAt, textAt } from "../../../values/json/json-tree.ts";
import { maskIfSecret } from "../../../values/secrets/secret-registry.ts";

/** The `@message` of the output line that contains the dumped state. */
export const stateDumpMessage = "Emergency state dump";

/**
 * Rescues a state that OpenTofu or Terraform failed to save by writing it to the first writable directory.
 * @param state the state, in the format of a state file
 * @param directories the directories to try, in order
 * @returns an error that contains the path of the file, or a list of the lost instances if every write failed
 */
export async function rescueState(
  state: Json,
  directories: readonly string[] = [".", tmpdir(), "/dev/shm"],
): Promise<Diagnostic> {
  const text = `${jsonText(state)}\n`;
  for (const directory of directories) {
    const path = join(
      directory,
      directory === "." ? "errored.tfstate" : `conn3x-errored-${process.pid}.tfstate`,
    );
    try {
      await replaceFile(path, text, { mode: 0o600 });
      return errorDiagnostic(
        "state-saved-to-fallback-file",
        "State saved to a fallback file",
        `The changes of this run are recorded only in ${path}. Before you run any other command, free up disk space and run "conn3x state push ${path}" with the same -engine option. If a partially written state file was left behind, overwrite it with the fallback file instead of pushing. Then delete the fallback file, because it may contain secrets.`,
      );
    } catch {
      // Try the next directory, which may have free space.
    }
  }
  return errorDiagnostic(
    "changes-not-recorded",
    "Failed to record applied changes",
    `The state could not be written to any location. The next run will repeat the changes of this run, including commands. The lost state contained these instances:\n${formatInstances(state).join("\n")}`,
  );
}

/** Formats each instance in a state as an indented line, such as `conn3x_file.web__page["web1"] on 192.0.2.5`. */
const formatInstances = (state: Json): readonly string[] =>
  arrayAt(state, "resources").flatMap((resource) => {
    const module = textAt(resource, "module") ?? "";
    const [type, name] = [textAt(resource, "type") ?? "", textAt(resource, "name") ?? ""];
    return arrayAt(resource, "instances").map((instance) => {
      const address = textAt(objectAt(objectAt(instance, "attributes"), "ssh"), "address");
      const where = instanceAddress(resourceAddress({ module, type, name }), keyAt(instance, "index_key"));
      return `    ${where}${address === undefined ? "" : ` on ${maskIfSecret(address)}`}`;
    });
  });
