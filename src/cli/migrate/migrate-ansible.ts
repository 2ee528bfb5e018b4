/** @module Implements `conn3x migrate ansible`. */

import { join } from "node:path";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import { createHclEvaluator } from "./hcl-evaluator.ts";
import { validateOutput } from "./validate-output.ts";

type MigrateOption =
  | SingleValueOptionSpec<
      "out" | "inventory" | "roles-path" | "os" | "inputs" | "plays" | "vault-password-file"
    >
  | BooleanOptionSpec<"keep-playbook">;

export async function runMigrateAnsible({
  terminal,
  options,
  args: [path = ""],
}: CommandContext<MigrateOption>): Promise<ExitCode> {
  const { migrateAnsible } = await import("../../migrate/index.ts");
  const [out, passwordFile] = [options.value("out") ?? "conn3x", options.value("vault-password-file")];
  const keepsPlaybook = options.flag("keep-playbook");
  let vaultPassword: string | undefined;
  try {
    if (passwordFile !== undefined)
      vaultPassword = decodeText(readRegularSync(passwordFile, { pipes: true })).trim();
  } catch (error) {
    const detail = `Failed to read ${sanitizeLine(passwordFile!)}: ${systemErrorText(error)}. Pass a readable file to -vault-password-file.`;
    terminal.report([errorDiagnostic("migration-failed", "Failed to migrate the Ansible project", detail)]);
    return 1;
  }
  const result = await migrateAnsible({
    path,
    out,
    inventory: options.value("inventory"),
    rolesPaths: options.value("roles-path")?.split(":") ?? [],
    systems: options.value("os")?.split(",") ?? [],
    inputs: options.value("inputs")?.split(",") ?? [],
    keepsPlaybook,
    plays: (options.value("plays") ?? "auto") as "auto",
    vaultPassword,
    evaluate: createHclEvaluator(),
    validate: (directory, checkRead) => validateOutput(directory, checkRead, vaultPassword),
    width: terminal.width,
  });
  if ("error" in result) {
    terminal.report([
      errorDiagnostic("migration-failed", "Failed to migrate the Ansible project", result.error),
    ]);
    return 1;
  }
  const isComplete = result.manualTasks + result.placeholders === 0 && result.isValid;
  const next =
    isComplete || keepsPlaybook
      ? `Review the ${isComplete && keepsPlaybook ? "circuit" : "differences"}, and then run "conn3x plan" in that directory.`
      : 'Run "conn3x validate" in that directory to find the remaining work.';
  terminal.out(
    `${result.report}\nWrote the configuration to ${sanitizeLine(out)}. ${sanitizeLine(join(out, "MIGRATION.md"))} ${keepsPlaybook ? "has this report" : "lists every task"}.\n${next}\n`,
  );
  return isComplete ? 0 : 2;
}
