/** @module Validates the settings of a command for invalid combinations and likely mistakes. */

import {
  at,
  type Diagnostic,
  errorDiagnostic,
  isCertainlySet,
  type ValidateRequest,
  warningDiagnostic,
  warnOfUnexpandedVariables,
} from "../../framework/index.ts";
import type { CommandStepSettings } from "./schema.ts";
import type { CommonCommandSettings } from "./settings.ts";

/** Returns an error for an invalid combination of command settings, or else warnings about likely mistakes. */
export function checkCommand(request: ValidateRequest<CommonCommandSettings>): readonly Diagnostic[] {
  const { config } = request;
  const { run, argv, script } = config;
  const hasInterpreter = isCertainlySet(request, "interpreter");
  const hasStdin = isCertainlySet(request, "stdin");
  if (run === null && argv === null && script === null) {
    return [
      errorDiagnostic("missing-argument", "Missing command", 'Set "run", "argv" or "script".', {
        attribute: at("run"),
      }),
    ];
  }
  if (hasInterpreter && script === null) {
    return [
      errorDiagnostic(
        "interpreter-requires-script",
        "Interpreter requires a script",
        'The setting "interpreter" applies only to "script", because "run" always uses /bin/sh. Use "script" instead of "run", or remove "interpreter".',
        {
          attribute: at("interpreter"),
        },
      ),
    ];
  }
  if (hasInterpreter && hasStdin) {
    return [
      errorDiagnostic(
        "stdin-conflict",
        "Standard input is already in use",
        'The settings "stdin" and "interpreter" cannot be used together, because the interpreter reads the script from standard input. Remove one of them, or pass the data in "environment" or "secret_environment".',
        { attribute: at("stdin") },
      ),
    ];
  }
  return [
    ...(["run", "script"] as const)
      .filter((name) => hasCarriageReturns(config[name]))
      .map((name): Diagnostic => {
        // Only a script for the shell that has no other line endings cannot be meant that way.
        const isBroken = !hasInterpreter && /^(?:[^\n]*\r\n)+$/.test(String(config[name]));
        return { ...carriageReturnWarning(name), severity: isBroken ? "error" : "warning" };
      }),
    ...warnOfUnexpandedVariables(config.environment),
  ];
}

/** Returns an error if a command that is not sensitive sets `store_sensitive_stdout`, because `stdout` would reveal it. */
export function checkStoredOutput({ config }: ValidateRequest<CommandStepSettings>): readonly Diagnostic[] {
  if (config.store_sensitive_stdout !== true || config.sensitive) return [];
  const detail =
    'The setting "store_sensitive_stdout" applies only to a sensitive command. Add "sensitive = true".';
  return [
    errorDiagnostic("missing-argument", "Command is not sensitive", detail, {
      attribute: at("store_sensitive_stdout"),
    }),
  ];
}

const hasCarriageReturns = (text: unknown): boolean => typeof text === "string" && /\r\n/.test(text);

const carriageReturnWarning = (name: string): Diagnostic =>
  warningDiagnostic(
    "carriage-returns-in-script",
    "Script has Windows line endings",
    `The setting "${name}" has CRLF line endings, and the shell treats the CR as part of the last word on each line. Save the file with LF line endings.`,
    { attribute: at(name) },
  );
