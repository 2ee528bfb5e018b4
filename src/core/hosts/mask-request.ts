/** @module Registers the secrets of a provider request, and masks them in everything that it reports. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { OutputSecrets } from "../../diagnostics/program-output.ts";
import type { Claim } from "../../model/claim.ts";
import type { Path } from "../../values/path.ts";
import type { ReportEntry } from "../../values/report-entry.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse, DeferredError, PlanResponse } from "../provider.ts";
import { getOutputSecrets } from "./output-secrets.ts";
import { extractProgressLine } from "./progress-line.ts";
import type { SecretMasker } from "./secret-masker.ts";
import { createOutputSink, type LineListener } from "./step-output.ts";

/** An object of a request or response, and the paths that are sensitive in addition to those in its schema. */
type SensitiveObject = readonly [object: Value, paths?: readonly Path[] | undefined];

/** The members of a response that may quote a secret. */
type Messages = { readonly diagnostics: readonly Diagnostic[] } & Partial<
  Pick<PlanResponse, "decision" | "deferredErrors" | "removalErrors"> &
    Pick<ApplyResponse, "report" | "copies">
>;

export interface RequestMask {
  /** Masks a response. The secrets of `result`, an object that the call has produced, are registered first. */
  response<R extends Messages>(response: R, result?: SensitiveObject): R;
  /** Wraps a listener so that it receives only masked lines of a command's output. */
  progress(listener: ProgressListener): ProgressListener;
  /** Returns the function that passes the whole output of each command to a listener, in masked lines. */
  output(listener: LineListener): NonNullable<ApplyRequest["openOutput"]>;
}

type ProgressListener = NonNullable<ApplyRequest["onProgress"]>;

/** Registers the secrets of a request. This must precede any query, because a query may log the settings. */
export function maskRequest(
  secrets: SecretMasker,
  schema: BlockSchema,
  inputs: readonly SensitiveObject[],
): RequestMask {
  const own = inputs.flatMap(([object, paths]) => secrets.register(schema, object, paths));
  const getSecrets = (): OutputSecrets => {
    const objects = inputs.map(([object]) => object);
    const declared = objects.flatMap((object) => secrets.register(schema, object));
    return getOutputSecrets(objects, own, declared);
  };
  return {
    response(response, result) {
      if (result !== undefined) secrets.register(schema, result[0], result[1], true);
      return maskMessages(secrets, own, getSecrets, response);
    },
    output: (listener) => (isHidden) =>
      createOutputSink(listener, () =>
        isHidden ? undefined : secrets.createStreamMasker(own, getSecrets()),
      ),
    progress: (listener) => (progress) => {
      if (!("output" in progress)) return listener(progress);
      const mask = secrets.createOutputMask(own, progress.output);
      const line = mask && extractProgressLine(progress.output, mask);
      if (line !== undefined) listener({ output: line });
    },
  };
}

function maskMessages<R extends Messages>(
  secrets: SecretMasker,
  own: readonly string[],
  getSecrets: () => OutputSecrets,
  response: R,
): R {
  const { diagnostics, decision, deferredErrors, removalErrors, report, copies } = response;
  const hasOtherMessages =
    (decision?.besides ?? deferredErrors ?? removalErrors ?? report ?? copies) !== undefined;
  if (diagnostics.length === 0 && !hasOtherMessages) return response;
  let masked = { ...response, diagnostics: secrets.hide(diagnostics, own, getSecrets) };
  if (decision?.besides) {
    const besides = decision.besides.map(secrets.createTextMask(own));
    masked = { ...masked, decision: { ...decision, besides } };
  }
  if (report) masked = { ...masked, report: report.map((entry) => maskReportEntry(secrets, own, entry)) };
  if (copies) {
    const mask = secrets.createTextMask(own);
    masked = { ...masked, copies: copies.map((copy) => ({ ...copy, path: mask(copy.path) })) };
  }
  if (removalErrors) masked = { ...masked, removalErrors: secrets.hide(removalErrors, own, getSecrets) };
  if (deferredErrors)
    masked = {
      ...masked,
      deferredErrors: deferredErrors.map((one) => maskDeferredError(secrets, own, getSecrets, one)),
    };
  return masked;
}

/** Masks an entry of a report, and omits its output if that cannot be masked reliably. */
function maskReportEntry(
  secrets: SecretMasker,
  own: readonly string[],
  { title, output }: ReportEntry,
): ReportEntry {
  const masked = { title: secrets.createTextMask(own)(title) };
  if (!output) return masked;
  const mask = secrets.createOutputMask(own, output);
  return mask === undefined ? masked : { ...masked, output: mask(output, false) };
}

function maskDeferredError(
  secrets: SecretMasker,
  own: readonly string[],
  getSecrets: () => OutputSecrets,
  deferred: DeferredError,
): DeferredError {
  const error = secrets.hide([deferred.error], own, getSecrets)[0]!;
  if (!("explain" in deferred)) return { ...deferred, error };
  const explain = (claim: Claim) => secrets.createTextMask(own)(deferred.explain!(claim));
  return { ...deferred, error, explain };
}
