/** @module Plans the deletion of one instance. */

import type { PlanRequest, Provider } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Reason } from "../../../revision/plan-decision.ts";
import { displayName } from "../../../values/step-name.ts";
import { nullValue } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import { withoutSecrets } from "../../evaluate/redact-diagnostics.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { blameHost } from "../failed-hosts.ts";
import { createInstanceReporter } from "../instance-diagnostics.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import type { RefreshedInstance } from "./refresh.ts";

/**
 * Plans the deletion of an instance or of one of its deposed objects. Returns undefined if errors were reported.
 */
export async function planDelete(
  refreshed: RefreshedInstance,
  loaded: LoadedResource | undefined,
  reason: Reason,
  provider: Provider,
  problems: DiagnosticCollector,
  options: Pick<PlanRequest, "forgets" | "keepsAccess">,
): Promise<PlannedInstance | undefined> {
  const { subject, resource, key, type, object } = refreshed;
  const nullObject = nullValue(object.type);
  const body = loaded?.resource.body;
  const report = createInstanceReporter(problems, subject, body, loaded?.resource.range);
  // `prevent_destroy` does not apply to a deposed object, because its deletion was approved when it was replaced.
  if (
    loaded?.lifecycle.preventDestroy &&
    !loaded.lifecycle.skipDestroy &&
    refreshed.stored.deposed === undefined
  ) {
    report([destroyPreventedError(subject, "destroyed")]);
    return undefined;
  }
  const response = await provider.planResource({
    type: type.name,
    prior: object,
    config: nullObject,
    priorPrivate: refreshed.private,
    ...(refreshed.login === undefined ? {} : { login: refreshed.login }),
    ...options,
  });
  blameHost(problems, subject, response.diagnostics);
  if (!report(withoutSecrets(response.diagnostics, object, refreshed.marks))) return undefined;
  return {
    subject,
    resource,
    key,
    ...(refreshed.stored.deposed === undefined ? {} : { deposed: refreshed.stored.deposed }),
    type,
    loaded,
    existing: refreshed,
    priorPrivate: refreshed.private,
    unsettled: false,
    self: {},
    config: nullObject,
    planned: nullObject,
    plannedPrivate: response.private,
    marks: [],
    decision: { ...response.decision, action: "delete", reasons: [reason] },
    accesses: [],
    ...(response.currentFiles && { currentFiles: response.currentFiles }),
    ...(response.removalErrors && {
      removalErrors: withoutSecrets(response.removalErrors, object, refreshed.marks),
    }),
  };
}

/**
 * Returns the error for a change that `prevent_destroy` forbids.
 *
 * @param outcome the word for the change in the message: "destroyed" or "replaced"
 */
export const destroyPreventedError = (subject: InstanceIdentity, outcome: string): Diagnostic =>
  errorDiagnostic(
    "destroy-prevented",
    "Instance cannot be destroyed",
    `${displayName(subject)} would be ${outcome}, but its lifecycle block sets prevent_destroy. No changes were made. To allow this change, remove prevent_destroy.`,
  );
