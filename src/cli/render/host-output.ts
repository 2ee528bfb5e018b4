/**
 * @module Formats the output of an ad hoc command. Text is printed as each host finishes, and JSON is printed once at
 * the end.
 */
import type { Colors } from "picocolors/types";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";

/** The exit status and output of a command on one host. */
export interface HostOutput {
  /** The name of the first `circuit` block that lists this host in its `hosts` argument. */
  readonly circuit: string;
  readonly host: string;
  /** The exit status, or undefined if the command did not run or its result is unknown. */
  readonly status: number | undefined;
  /** Whether the command may have started even though no exit status was received. */
  readonly mayHaveBegun?: boolean;
  /** Whether the host was unreachable and was skipped because of `on_unreachable = "skip"`. */
  readonly skipped?: boolean;
  /** Whether the command was not started because more hosts had failed than `-max-failures` allows. */
  readonly cancelled?: boolean;
  /** The milliseconds until the exit status arrived, including the login. */
  readonly duration?: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

export function hostOutputText(output: HostOutput, colors: Colors): string {
  const { host, status, stdout, stderr } = output;
  const { bold, green, red } = colors;
  if (output.skipped) return `${bold(`${sanitizeText(host)}:`)} unreachable, skipped\n`;
  if (output.cancelled) return `${bold(`${sanitizeText(host)}:`)} not run, because too many hosts failed\n`;
  const missingStatusText = output.mayHaveBegun ? "may have started, exit status unknown" : "not run";
  const outcome =
    status === undefined
      ? red(missingStatusText)
      : status === 0
        ? green("done")
        : red(`exit status ${status}`);
  return `${bold(`${sanitizeText(host)}:`)} ${outcome}\n${indentOutput(stdout)}${indentOutput(stderr)}`;
}

function indentOutput(output: Buffer): string {
  const text = sanitizeText(output.toString("utf8"));
  return text === "" ? "" : `${text.replace(/\n$/, "").replace(/^/gm, "  ")}\n`;
}

/** Formats the results of all hosts as JSON. Output is decoded as UTF-8, and only invalid bytes are replaced. */
export function hostOutputJson(outputs: readonly HostOutput[], diagnostics: readonly Diagnostic[]): string {
  return JSON.stringify(
    {
      format_version: "1.0",
      hosts: outputs.map(({ circuit, host, status, skipped, cancelled, stdout, stderr }) => ({
        host,
        circuit,
        status: status ?? null,
        ...(skipped && { skipped }),
        ...(cancelled && { cancelled }),
        stdout: stdout.toString("utf8"),
        stderr: stderr.toString("utf8"),
      })),
      diagnostics: diagnostics.map(diagnosticJson),
    },
    undefined,
    2,
  );
}
