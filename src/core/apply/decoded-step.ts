/** @module Decodes the request to create or update a step, once for everything that the apply does with it. */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Claim } from "../../model/claim.ts";
import { withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { hidesValidationOutput } from "../../resources/framework/text/file-content.ts";
import { findExternallyManagedSettings } from "../../revision/drift-policy.ts";
import { revealDrift } from "../../revision/hold.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { ChangeRecord } from "../change/change-records.ts";
import { createProgress, type HostChange } from "../change/host-change.ts";
import type { GuardedStep } from "../guards/find-guarded-change.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { listClaimsOnHost, type StepScope } from "../ownership/step-scope.ts";
import type { CheckedPath } from "../path-rule/check-paths.ts";
import type { ApplyRequest } from "../provider.ts";
import { getSession, type ProviderContext } from "../provider-context.ts";
import { decodePlanned, type PlannedPrivateData } from "../stored/planned-private-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm, setsWriteOnly, withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { withAdvisorySettings, withExplicitSettingsOnly } from "./resource-hook-inputs.ts";

/** The inputs and the progress of applying one step to one host. */
export interface DecodedStep extends GuardedStep, HostChange {
  /** The planned values, with null for unknown ones. Write-only settings and permissions come from the configuration. */
  readonly desired: PlainObject;
  /** Whether the instance is new, or its `when` condition was false until now. */
  readonly isCreate: boolean;
  /** The prior settings as the hooks of the kind receive them, or undefined for a create. */
  readonly stored: PlainObject | undefined;
  /** The settings that an update must leave unchanged on the host, such as those in `drift.ignore`. */
  readonly ignored: ReadonlySet<string>;
  /** The two parts of `request.plannedPrivate`. */
  readonly data: PrivateData;
  readonly plannedData: PlannedPrivateData;
  /** Returns the claims of the planned object, which are more exact with the facts of a read. */
  listClaims(facts?: unknown, wasCreated?: boolean): readonly Claim[];
  readonly changeRecord: ChangeRecord;
  /** The findings of a create's first read: the ignored settings to leave unchanged, and whether the object was missing. */
  readonly creation: { preserved?: ReadonlySet<string>; wasMissing?: boolean };
  /** The declared paths, as the latest read before the apply has checked them. */
  readonly pathCheck: { paths: readonly CheckedPath[] };
}

const noSettings: ReadonlySet<string> = new Set();

/** @throws InstanceFailure if the host's address is unknown */
export function decodeStep(context: ProviderContext, kind: StepKind, request: ApplyRequest): DecodedStep {
  const { planned, config, plannedPrivate } = request;
  const session = getSession(context, getSshBlock(planned));
  const data = decodePrivate(kind.schema, plannedPrivate);
  const prior = isNull(request.prior) ? request.prior : revealDrift(request.prior, data.hiddenDrift);
  const isCreate = isNull(prior) || wasSkipped(getFields(prior));
  const step = { context, session, kind, request, data, isCreate, creation: {} };
  const hidesOutput =
    hasUndeclaredSecrets(kind.schema, request) ||
    setsWriteOnly(kind, config) ||
    hasSecretForm(kind, prior) ||
    hidesValidationOutput(planned);
  return {
    ...step,
    action: "apply",
    desired: getDesiredSettings(kind, request),
    stored: isCreate ? undefined : withExplicitSettingsOnly(kind, plainObject(prior), data),
    ignored: isCreate
      ? noSettings
      : findExternallyManagedSettings(kind.schema, getFields(planned)!, getFields(prior)!),
    plannedData: decodePlanned(plannedPrivate),
    listClaims: createClaimLister(step, planned),
    changeRecord: new ChangeRecord(step),
    progress: {
      ...createProgress(context, request, hidesOutput),
      isPrivateContent(content, { mode }) {
        // If the content is a setting, it is masked with the other settings of the request.
        if (hidesOutput) return content === undefined || !collectStrings(planned).includes(content);
        // In a `.tf` file, the engine does not report that a setting is sensitive.
        const mayBeUnmarked = context.engine !== "embedded" && request.sensitivePaths === undefined;
        return mayBeUnmarked && mode !== undefined && (mode & 0o004) === 0;
      },
    },
    pathCheck: { paths: [] },
  };
}

/** Discards the prior state of a step whose instance has moved to another machine. */
export const asCreate = <S extends DecodedStep>(step: S): S => ({
  ...step,
  request: { ...step.request, prior: nullValue(step.request.prior.type) },
  isCreate: true,
  stored: undefined,
  ignored: noSettings,
});

/** Returns the value of {@link DecodedStep.desired}. */
export function getDesiredSettings(
  kind: StepKind,
  { planned, config, sensitivePaths }: Pick<ApplyRequest, "planned" | "config" | "sensitivePaths">,
): PlainObject {
  const known = { ...plainObject(planned) };
  getFields(planned)!.forEach((value, name) => {
    if (!isWhollyKnown(value)) known[name] = null;
  });
  const written = withSensitiveSettings(withWriteOnly(kind.schema, known, config), sensitivePaths);
  return withAdvisorySettings(kind, written, config);
}

/** The claims are built again only for other facts, or after the host has reported another name for an object. */
function createClaimLister(scope: StepScope, planned: Value): DecodedStep["listClaims"] {
  const built: { readonly inputs: readonly unknown[]; readonly claims: readonly Claim[] }[] = [];
  return (facts, wasCreated) => {
    const inputs = [facts, wasCreated, scope.context.names.version(getRoute(scope.session))];
    const known = built.find((one) => one.inputs.every((input, i) => input === inputs[i]));
    if (known !== undefined) return known.claims;
    const claims = listClaimsOnHost(scope, planned, { facts, wasCreated });
    built.push({ inputs, claims });
    return claims;
  };
}
