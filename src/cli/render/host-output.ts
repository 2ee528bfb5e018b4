/**
 * @module What a command printed on hosts: as text, host after host as they end; and as JSON, all at the end.
 */
import type { Colors } from "picocolors/types";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";

/** How a command ended on a host. */
export interface HostOutput {
  /** The first circuit that has the host. */
  readonly circuit: string;
  readonly host: string;
  /** Exit status; undefined where the command did not run, or nobody knows how it ended. */
  readonly status: number | undefined;
  /** Whether it may have begun, where there is no status. */
  readonly mayHaveBegun?: boolean;
  /** Whether it did not answer, and `on_unreachable = "skip"` accepts that. */
  readonly skipped?: boolean;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

export function hostOutputText(output: HostOutput, colors: Colors): string {
  const { host, status, stdout, stderr } = output;
  const { bold, green, red } = colors;
  if (output.skipped) return `${bold(`${sanitizeText(host)}:`)} unreachable, skipped\n`;
  const without = output.mayHaveBegun ? "may have started, exit status unknown" : "not run";
  const outcome =
    status === undefined ? red(without) : status === 0 ? green("done") : red(`exit status ${status}`);
  return `${bold(`${sanitizeText(host)}:`)} ${outcome}\n${indented(stdout)}${indented(stderr)}`;
}

function indented(output: Buffer): string {
  const text = sanitizeText(output.toString("utf8"));
  return text === "" ? "" : `${text.replace(/\n$/, "").replace(/^/gm, "  ")}\n`;
}

/** Output as text in UTF-8: bytes that are none are replaced, and no other character is. */
export function hostOutputJson(outputs: readonly HostOutput[], diagnostics: readonly Diagnostic[]): string {
  return JSON.stringify(
    {
      format_version: "1.0",
      hosts: outputs.map(({ circuit, host, status, skipped, stdout, stderr }) => ({
        host,
        circuit,
        status: status ?? null,
        ...(skipped && { skipped }),
        stdout: stdout.toString("utf8"),
        stderr: stderr.toString("utf8"),
      })),
      diagnostics: diagnostics.map(diagnosticJson),
    },
    undefined,
    2,
  );
}
