/** @module Converts diagnostics and attribute paths to protocol messages. */
import { create } from "@bufbuild/protobuf";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { escapeCiCommands } from "../../../src/diagnostics/terminal-text.ts";
import type { Path, PathStep } from "../../../src/values/path.ts";
import {
  type AttributePath,
  type AttributePath_Step,
  AttributePathSchema,
  DiagnosticSchema,
  Severity,
  type Diagnostic as WireDiagnostic,
} from "./tfplugin6.generated.ts";

type SentDiagnosticListener = (
  sent: Pick<Diagnostic, "code" | "summary" | "detail" | "shortReason" | "key" | "until" | "restoredSteps">,
) => void;

const sentListeners = new Set<SentDiagnosticListener>();

/**
 * Registers a listener for the diagnostics that this process sends to OpenTofu or Terraform. The listener receives the
 * text as sent, plus fields that the protocol cannot carry, such as the diagnostic code.
 *
 * @returns a function that removes the listener
 */
export function onDiagnosticSent(listener: SentDiagnosticListener): () => void {
  sentListeners.add(listener);
  return () => void sentListeners.delete(listener);
}

/**
 * Converts diagnostics to protocol messages. The resource address and source range are omitted, because the engine adds
 * them. Configuration values are also omitted, because only the engine can determine which of them are sensitive.
 */
export function toWireDiagnostics(diagnostics: readonly Diagnostic[]): WireDiagnostic[] {
  return diagnostics.map(
    ({
      severity,
      code,
      summary,
      detail,
      withoutValues,
      shortReason,
      attribute,
      key,
      until,
      restoredSteps,
    }) => {
      const sent = create(DiagnosticSchema, {
        severity: severity === "error" ? Severity.ERROR : Severity.WARNING,
        summary: escapeCiCommands(summary),
        // Engines print the detail verbatim, and it can contain output from a host.
        detail: escapeCiCommands(withoutValues ?? detail),
        attribute: attribute === undefined || attribute.length === 0 ? undefined : toWirePath(attribute),
      });
      const unsent = {
        code,
        ...(key && { key }),
        ...(until && { until }),
        ...(restoredSteps && { restoredSteps }),
        ...(shortReason && { shortReason: escapeCiCommands(shortReason) }),
      };
      for (const listener of sentListeners)
        listener({ ...unsent, summary: sent.summary, detail: sent.detail });
      return sent;
    },
  );
}

export const toWirePath = (path: Path): AttributePath =>
  create(AttributePathSchema, { steps: path.map((step) => ({ selector: toSelector(step) })) });

function toSelector(step: PathStep): AttributePath_Step["selector"] {
  if ("attribute" in step) return { case: "attributeName", value: step.attribute };
  if ("index" in step) return { case: "elementKeyInt", value: BigInt(step.index) };
  return { case: "elementKeyString", value: step.key };
}
