/** @module Applies an update of a held step that only changes the state (rule D1). It does not contact the host. */

import type { StepKind } from "../../resources/framework/kind.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { decodePrivate, encodePrivate, lastApplied } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listExplicitSettings, withExplicitSettingsOnly } from "./resource-hook-inputs.ts";

/** Stores the planned object. The drift stays recorded, except for the settings that were edited. */
export function applyHeldStep(
  kind: StepKind,
  { prior, planned, config, plannedPrivate }: ApplyRequest,
): ApplyResponse {
  const { readAt: _readAt, imported: _imported, ...data } = decodePrivate(kind.schema, plannedPrivate);
  const isUnedited = ([name]: readonly [string, Value]) =>
    [prior, lastApplied(prior, data)].some((object) =>
      valuesEqual(getFields(object)!.get(name)!, getFields(planned)!.get(name)!),
    );
  const stored = withExplicitSettingsOnly(kind, plainObject(prior), data);
  const { hiddenDrift = new Map<string, Value>() } = data;
  const kept = {
    ...data,
    applied: new Map([...data.applied].filter(isUnedited)),
    hiddenDrift: hiddenDrift === "missing" ? hiddenDrift : new Map([...hiddenDrift].filter(isUnedited)),
    claimed: listExplicitSettings(kind, config, stored, plainObject(planned)),
  };
  return { state: planned, private: encodePrivate(kind.schema, kept), diagnostics: [], idle: "up_to_date" };
}
