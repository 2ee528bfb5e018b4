/** @module Reports in the plan that a step exposes a secret on its host. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isSameKey, pathKey, propertyKey } from "../../model/key.ts";
import { creationKey, deletionKey, mayChangeKey } from "../../model/transition.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { findStepExposure } from "../../resources/framework/step-lifecycle.ts";
import { secretContentFlag } from "../../resources/framework/text/file-content.ts";
import { parseModeChange } from "../../values/file-mode.ts";
import { withAncestors } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { Unknown } from "../../values/value.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { listCompletedChanges, toEarlierTransitions } from "../plan/completed-changes.ts";
import { getRunContext, type PlanCheckResult } from "../plan/plan-check-result.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type FileExposure, isExposed, readFileExposure } from "./file-exposure.ts";

type StepRequest = Pick<PlanRequest, "config" | "sensitivePaths">;

interface PlannedStep extends StepRequest {
  readonly context: ProviderContext;
  readonly kind: StepKind;
  readonly session: ReadOnlySession;
  readonly object: PlainObject;
}

/** Checks, without reading the host, whether a step has a secret that its kind can expose. */
export const mayExpose = (kind: Kind, request: StepRequest & Pick<PlanRequest, "prior">): boolean =>
  kind.role === "step" &&
  (kind.findExposure ?? kind.secretFile) !== undefined &&
  (hasUndeclaredSecrets(kind.schema, request) ||
    typeof getFields(request.prior)?.get(secretContentFlag)?.data === "boolean");

/** Calls {@link readFileExposure} with the configuration of a plan or apply request. */
export const readStepExposure = async (
  { context, session, kind }: Pick<PlannedStep, "context" | "session" | "kind">,
  { config, sensitivePaths }: StepRequest,
): Promise<FileExposure | undefined> =>
  kind.secretFile &&
  readFileExposure(context, session, kind, withSensitiveSettings(plainObject(config), sensitivePaths));

/** Returns the warning for a step without changes whose secret is exposed. */
export async function checkUnchangedStep(step: PlannedStep): Promise<PlanCheckResult> {
  const { context, kind, session, object } = step;
  const [found, file] = await Promise.all([
    kind.findExposure && context.facts.read(session, kind, object, "plan_check"),
    readStepExposure(step, step),
  ]);
  return checkExposure({ ...step, found: found ?? { state: "absent" }, file, hasOthers: false }, []);
}

/**
 * Returns an error if a step is certain to write an exposed secret, and a warning if it writes nothing or an earlier step
 * may prevent the exposure. There is no warning if another step restricts the file.
 *
 * @param operations the operations on the host as it is now, or undefined if a setting is unknown
 */
export function checkExposure(
  step: PlannedStep & {
    readonly found: ReadResult<unknown>;
    readonly file: FileExposure | undefined;
    readonly stored?: PlainObject | undefined;
    readonly hasOthers: boolean;
  },
  operations: readonly Operation[] | undefined,
): Pick<PlanCheckResult, "diagnostics" | "deferredErrors"> {
  const { context, kind, session, object, found, file } = step;
  const error =
    file && isExposed(file, operations) ? file.error : findStepExposure(kind, object, found, step.stored);
  if (error === undefined || found.state === "unreadable") return { diagnostics: [] };
  const warning: Diagnostic = { ...error, severity: "warning" };
  const isCertain = triggersExposure(file, operations) && !(object.when instanceof Unknown);
  if (error !== file?.error || !step.hasOthers) return { diagnostics: [isCertain ? error : warning] };

  const paths = [file.path, found.realNames?.[file.path] ?? file.path];
  const claims = getRunContext(context, session).plannedClaims!("path");
  const restricting = paths.flatMap(withAncestors).flatMap((path) => {
    const key = propertyKey(pathKey(path), "mode");
    const bit = paths.includes(path) ? 0o004 : 0o001;
    const clears = (mode: string) => ((parseModeChange(mode)?.(bit, bit === 0o001) ?? 0) & bit) === 0;
    return claims.some((one) => isSameKey(one.key, key) && clears(one.value ?? "")) ? [key] : [];
  });
  const diagnostics = restricting.length > 0 ? [] : [warning];
  if (!isCertain) return { diagnostics };
  // The deletion key covers the steps whose effect on the file is not declared, such as packages and commands.
  const own = pathKey(paths[1]!);
  const dependsOn = [...restricting, deletionKey(own)];
  if (file.mode === undefined) dependsOn.push(creationKey(own));
  if (context.engine !== "standalone") return { diagnostics, deferredErrors: [{ error, dependsOn }] };
  // Plain OpenTofu has no review of the whole plan, but it has planned all earlier steps by now.
  const earlier = listCompletedChanges(context, step.config).flatMap(toEarlierTransitions);
  const mayChange = earlier.some((one) => dependsOn.some((key) => mayChangeKey(one, key)));
  return { diagnostics: mayChange ? diagnostics : [error] };
}

/** Checks whether the apply writes the exposed file, or refuses the step if the kind reports the exposure itself. */
function triggersExposure(
  file: FileExposure | undefined,
  operations: readonly Operation[] | undefined,
): boolean {
  if (operations === undefined) return file !== undefined && file.mode === undefined;
  if (file !== undefined) return operations.some((one) => one.do === "put");
  // Another refusal, such as a missing program, hides the operations that would follow it.
  return operations.some((one) => one.do === "refuse");
}
