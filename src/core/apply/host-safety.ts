/**
 * @module Says in the error of a plug-in whether the host was left safe. Only the core knows: it carries the operations out.
 */
import { ForeignFault } from "../../diagnostics/defect.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { HostError } from "../../host/ssh/index.ts";
import { diagnosticOf } from "../context.ts";
import type { AnyStep } from "../read/ours.ts";

/** How far the operations of a step have come. */
export interface Done {
  /** How many were carried out completely. */
  done: number;
  /** Whether a command was begun, whatever came of it. */
  beganCommand?: boolean;
}

/** Whether a step that ended with this error may have changed its host. A plug-in's script may have failed halfway. */
export const hasTouchedHost = (
  { program }: AnyStep,
  error: unknown,
  { done, beganCommand = false }: Done,
): boolean =>
  done > 0 || (error instanceof HostError ? error.started : program !== undefined && beganCommand);

/** Whether the host may still be carrying out what ended with this error: what is missing now may yet be made. */
export const mayGoOn = (error: unknown): boolean =>
  error instanceof HostError && error.started && ["lost", "closed", "timeout"].includes(error.code);

/** Like `diagnosticOf`, for what ended the apply of a step. */
export function applyDiagnostic(kind: AnyStep, error: unknown, progress: Done): Diagnostic {
  const diagnostic = diagnosticOf(error);
  const adding = (host: string) => ({ ...diagnostic, detail: `${diagnostic.detail}\n\n${host}` });
  const isFault = error instanceof ForeignFault;
  if (!hasTouchedHost(kind, error, progress))
    return isFault ? adding("This step made no changes to the host.") : diagnostic;
  if (isFault)
    return adding(
      "This step changed the host, but the result could not be verified. The next plan will read the host again.",
    );
  return kind.program === undefined
    ? diagnostic
    : adding(
        `The operations of the plug-in ${kind.program} may have changed the host. The next plan will read the host again.`,
      );
}
