/**
 * @module Settings of a command that exclude each other, or that look like a mistake.
 */

import {
  at,
  type Diagnostic,
  errorDiagnostic,
  Unknown,
  type ValidateRequest,
  warningDiagnostic,
} from "../../framework/index.ts";
import type { CommonCommandSettings } from "./settings.ts";

export function checkCommand({
  config,
  isSet,
}: ValidateRequest<CommonCommandSettings>): readonly Diagnostic[] {
  const { run, script } = config;
  // An unknown value may turn out to be null.
  const [hasInterpreter, hasStdin] = (["interpreter", "stdin"] as const).map(
    (name) => isSet(name) && !(config[name] instanceof Unknown),
  );
  if (run === null && script === null) {
    return [
      errorDiagnostic("missing-argument", "Missing command", "A command needs run or script.", {
        attribute: at("run"),
      }),
    ];
  }
  if (hasInterpreter && script === null) {
    return [
      errorDiagnostic(
        "interpreter-requires-script",
        "Interpreter without a script",
        "run is for /bin/sh. Write the text as script.",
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
        "Standard input is taken",
        "The interpreter reads the script from standard input, so it cannot read anything else there.",
        { attribute: at("stdin") },
      ),
    ];
  }
  return (["run", "script"] as const).filter((name) => hasCarriageReturns(config[name])).map(carriageReturns);
}

const hasCarriageReturns = (text: unknown): boolean => typeof text === "string" && /\r\n/.test(text);

const carriageReturns = (name: string): Diagnostic =>
  warningDiagnostic(
    "carriage-returns-in-script",
    "Line ends with carriage returns",
    `${name} has lines that end with CRLF, and a shell takes the CR as part of the last word. Save the file with LF.`,
    { attribute: at(name) },
  );
