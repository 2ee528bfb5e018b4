/** @module Reports in the plan that a step exposes a secret on its host. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isSameKey, pathKey, propertyKey } from "../../model/key.ts";
import { creationKey, deletionKey, mayChangeKey } from "../../model/transition.ts";
import { getFacts, type ReadResult } from "../../resources/framework/fact-query.ts";
import { withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { findPublicSecret } from "../../resources/framework/secrets/exposure-diagnostics.ts";
import type { CopiedKey } from "../../resources/framework/secrets/secret-files.ts";
import { holdsPrivateKey, listInputSettings } from "../../resources/framework/secrets/step-secrets.ts";
import { secretContentFlag } from "../../resources/framework/text/file-content.ts";
import { parseModeChange } from "../../values/file-mode.ts";
import { withAncestors } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isNull, Unknown } from "../../values/value.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { listCompletedChanges, toEarlierTransitions } from "../plan/completed-changes.ts";
import { getRunContext, type PlanCheckResult } from "../plan/plan-check-result.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { readLocalTree } from "../read/scan-local-directory.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listCopiedKeys } from "./copied-keys.ts";
import { type FileExposure, findFileExposures } from "./protect-secrets.ts";

type StepRequest = Pick<PlanRequest, "config" | "sensitivePaths">;

type ExposureResult = Pick<PlanCheckResult, "diagnostics" | "deferredErrors">;

interface PlannedStep extends StepRequest {
  readonly context: ProviderContext;
  readonly kind: StepKind;
  readonly session: ReadOnlySession;
  readonly object: PlainObject;
  readonly local: LocalFiles;
}

interface InspectedStep extends PlannedStep {
  readonly found: ReadResult<unknown>;
  readonly stored?: PlainObject | undefined;
  readonly hasOthers: boolean;
}

/** Checks, without reading anything, whether a step has a secret in its settings and a place where it can be exposed. */
export function mayExpose(kind: Kind, request: StepRequest & Pick<PlanRequest, "prior">): boolean {
  if (kind.role !== "step" || !isObservable(kind.schema)) return false;
  if (hasUndeclaredSecrets(kind.schema, request)) return true;
  const hasSecretContent = typeof getFields(request.prior)?.get(secretContentFlag)?.data === "boolean";
  if (hasSecretContent && getPathTraits(kind.schema).isFile) return true;
  const fields = getFields(request.config);
  return listInputSettings(kind).some((name) => {
    const value = fields?.get(name);
    return value !== undefined && value.data !== null && holdsPrivateKey(name, collectStrings(value));
  });
}

/** Checks whether a step copies a private key from the controller. */
export const copiesPrivateKey = async (
  context: ProviderContext,
  kind: Kind,
  { config, local }: Pick<PlannedStep, "config" | "local">,
): Promise<boolean> => (await findCopiedKeys({ context, kind, config, local })).length > 0;

/** The plan has already scanned the source, so this reads no file. */
async function findCopiedKeys({
  context,
  kind,
  config,
  local,
}: Pick<PlannedStep, "context" | "config" | "local"> & { readonly kind: Kind }): Promise<
  readonly CopiedKey[]
> {
  const tree = isNull(config) ? undefined : await readLocalTree(kind, config, context.localTrees);
  if (tree === undefined && local.size === 0) return [];
  return listCopiedKeys(kind, plainObject(config), local, tree);
}

/** Returns the warning for a step without changes whose secret is exposed. */
export async function checkUnchangedStep(step: PlannedStep): Promise<PlanCheckResult> {
  const { context, kind, session, object } = step;
  // The facts of a kind that delivers files hold only their hashes.
  const isDelivered = kind.delivery !== undefined;
  const found = isDelivered ? undefined : await context.facts.read(session, kind, object, "plan_check");
  return checkExposure(
    { ...step, found: found ?? { state: "absent" }, stored: object, hasOthers: false },
    [],
  );
}

/**
 * Returns an error if a step is certain to write an exposed secret, and a warning if the host already has the secret or an
 * earlier step may prevent the exposure.
 *
 * @param operations the operations on the host as it is now, or undefined if a setting is unknown
 */
export async function checkExposure(
  step: InspectedStep,
  operations: readonly Operation[] | undefined,
): Promise<ExposureResult> {
  const { kind, object, found, stored } = step;
  if (found.state === "unreadable") return { diagnostics: [] };
  const mayBeSkipped = object.when instanceof Unknown;
  const published = findPublicSecret(kind, object, stored);
  if (published !== undefined) {
    // Another refusal, such as a missing program, hides the operations that would follow it.
    const isRefused = !mayBeSkipped && operations?.some((one) => one.do === "refuse");
    return { diagnostics: [isRefused ? published : asWarning(published)] };
  }
  const files = await findFileExposures(step, {
    kind,
    config: withSensitiveSettings(plainObject(step.config), step.sensitivePaths),
    prior: stored,
    facts: getFacts(found),
    operations: operations ?? [],
    copiedKeys: await findCopiedKeys(step),
  });
  const file =
    files.find(({ protection }) => protection === "refuse") ??
    files.find(({ protection }) => protection === "warn");
  if (file === undefined) return { diagnostics: [] };
  const isWritten = operations === undefined || file.put !== undefined;
  const isCertain = file.protection === "refuse" && isWritten && !mayBeSkipped;
  if (file.path !== undefined && step.hasOthers) return allowForOtherSteps(step, file, isCertain);
  return { diagnostics: [isCertain ? file.error : asWarning(file.error)] };
}

const asWarning = (error: Diagnostic): Diagnostic => ({ ...error, severity: "warning" });

/** Leaves the error to the review of the whole plan. There is no warning if another step restricts the file. */
function allowForOtherSteps(step: InspectedStep, file: FileExposure, isCertain: boolean): ExposureResult {
  const { context, session, found } = step;
  const { error } = file;
  const paths = [file.path!, found.realNames?.[file.path!] ?? file.path!];
  const claims = getRunContext(context, session).plannedClaims!("path");
  const restricting = paths.flatMap(withAncestors).flatMap((path) => {
    const key = propertyKey(pathKey(path), "mode");
    const bit = paths.includes(path) ? 0o004 : 0o001;
    const clears = (mode: string) => ((parseModeChange(mode)?.(bit, bit === 0o001) ?? 0) & bit) === 0;
    return claims.some((one) => isSameKey(one.key, key) && clears(one.value ?? "")) ? [key] : [];
  });
  const diagnostics = restricting.length > 0 ? [] : [asWarning(error)];
  if (!isCertain) return { diagnostics };
  // The apply does not read a source directory again, so it cannot repeat the check for a key in it.
  const isFromDirectory = step.kind.settings[file.secret.setting]?.localDirectory !== undefined;
  if (isFromDirectory && restricting.length === 0) return { diagnostics: [error] };
  // The deletion key covers the steps whose effect on the file is not declared, such as packages and commands.
  const own = pathKey(paths[1]!);
  const dependsOn = [...restricting, deletionKey(own)];
  if (!file.exists) dependsOn.push(creationKey(own));
  if (context.engine !== "standalone") return { diagnostics, deferredErrors: [{ error, dependsOn }] };
  // Plain OpenTofu has no review of the whole plan, but it has planned all earlier steps by now.
  const earlier = listCompletedChanges(context, step.config).flatMap(toEarlierTransitions);
  const mayChange = earlier.some((one) => dependsOn.some((key) => mayChangeKey(one, key)));
  return { diagnostics: mayChange ? diagnostics : [error] };
}
