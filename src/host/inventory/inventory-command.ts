/** @module Reads the data source that gets hosts from a program on the controller. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import { captureOutput } from "../../platform/process/capture-output.ts";
import { mayStartPrograms, startProgram } from "../../platform/process/start.ts";
import { rebuild } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { parseDynamicInventory } from "./ansible/dynamic-inventory.ts";
import { InventoryError } from "./inventory-error.ts";

/** The settings of the data source `conn3x_inventory`. */
type InventorySettings = {
  readonly command: readonly string[];
  readonly timeout: number | null;
  readonly ignore: readonly string[] | null;
  readonly trusted: boolean | null;
};

const maxShownLength = 2000;

/**
 * Runs the inventory command, and returns the configuration with its `hosts`. Standard output may contain secrets, so
 * errors never show it.
 *
 * @returns an error instead if the program is not allowed, fails, or prints no valid inventory
 */
export async function runInventoryCommand(config: Value, signal: AbortSignal): Promise<Value | Diagnostic> {
  const settings = toPlain(config) as InventorySettings;
  const [program = "", ...args] = settings.command;
  const location = { attribute: at("command") };
  if (!mayStartPrograms())
    return errorDiagnostic(
      "inventory-command-refused",
      "Inventory command not allowed",
      `The data source starts ${program} on this machine, which -no-exec and -untrusted forbid. Review the command and run without that option, or save its output to a file and read that with provider::conn3x::ansible_inventory.`,
      location,
    );
  const env = { ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: "true", ...process.env };
  const { stdout, stderr, failure } = await captureOutput(startProgram(program, args, { env }), {
    timeoutSeconds: settings.timeout ?? 300,
    maxMebibytes: 256,
    signal,
  });
  const fail = (problem: string): Diagnostic => {
    const messages = sanitizeText(stderr).trim().slice(-maxShownLength);
    const detail = `The program ${program} ${problem}.${messages && `\n\n${messages}`}`;
    return errorDiagnostic("inventory-command-failed", "Failed to read the inventory", detail, location);
  };
  if (failure !== undefined) return fail(failure);
  try {
    const hosts = parseDynamicInventory(stdout, {
      ignore: settings.ignore ?? [],
      isTrusted: settings.trusted === true,
    });
    return rebuild(config, (value, step) =>
      "attribute" in step && step.attribute === "hosts" ? hosts : value,
    );
  } catch (error) {
    if (error instanceof InventoryError) return fail(`printed no usable inventory: ${error.message}`);
    throw error;
  }
}
