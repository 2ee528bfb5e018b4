/** @module Evaluates the configuration of one instance and separates its marks from its values. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { textPath } from "../../revision/inline-text.ts";
import { unmarkDeep, type ValuePathWithMarks } from "../../values/marks.ts";
import { isWithinPath } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { type CachingEvaluator, hasMarkedSetting } from "../evaluate/resources/cached-evaluation.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { RecordedResourceReference } from "../evaluate/resources/resource-values.ts";
import { applyIgnoreChanges } from "./ignored-changes.ts";
import type { ValueInterner } from "./objects/value-interner.ts";
import { loginKey } from "./objects/value-interner.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";

interface InstanceToEvaluate {
  readonly loaded: LoadedResource;
  readonly self: InstanceBindings;
  /** The stored instance after the refresh, or undefined if it is not in the state. */
  readonly refreshed: RefreshedInstance | undefined;
}

/** The evaluated configuration of one instance. */
export interface EvaluatedInstanceConfig {
  /** The configured values, with their sensitive and ephemeral marks removed. */
  readonly config: Value;
  /** The paths in `config` that were marked as sensitive or ephemeral. */
  readonly marks: readonly ValuePathWithMarks[];
  /** See `PlanRequest.unchangedSecrets`. */
  readonly unchangedSecrets?: readonly string[] | undefined;
}

/**
 * Evaluates an instance's configuration and returns the plain value together with its sensitive and ephemeral paths.
 * Returns undefined if evaluation fails.
 */
export function evaluateInstanceConfig(
  { loaded, self, refreshed }: InstanceToEvaluate,
  scopes: ScopeFactory,
  accesses: RecordedResourceReference[],
  report: (diagnostics: readonly Diagnostic[]) => boolean,
): EvaluatedInstanceConfig | undefined {
  const reported: Diagnostic[] = [];
  const value = loaded.decoder.decode(scopes.scope(self, accesses, loaded.module), (diagnostic) =>
    reported.push(diagnostic),
  );
  return report(reported) ? toInstanceConfig(loaded, value, refreshed) : undefined;
}

/** Returns the result of {@link evaluateInstanceConfig}, but reuses the values of the other instances in the plan. */
export function evaluateCachedConfig(
  {
    loaded,
    self,
    refreshed,
    subject,
    share,
  }: InstanceToEvaluate & { readonly subject: InstanceIdentity; readonly share: ValueInterner },
  evaluator: CachingEvaluator,
  accesses: RecordedResourceReference[],
  report: (diagnostics: readonly Diagnostic[]) => boolean,
): EvaluatedInstanceConfig | undefined {
  const reported: Diagnostic[] = [];
  const value = evaluator.decode(
    loaded,
    self,
    accesses,
    (diagnostic) => reported.push(diagnostic),
    (login) => share(loginKey(subject.host), login),
  );
  return report(reported) ? toInstanceConfig(loaded, value, refreshed) : undefined;
}

function toInstanceConfig(
  loaded: LoadedResource,
  value: Value,
  refreshed: RefreshedInstance | undefined,
): EvaluatedInstanceConfig {
  const { value: plain, paths } = hasMarkedSetting(value) ? unmarkDeep(value) : { value, paths: [] };
  return { config: withIgnoredChanges(loaded, plain, refreshed), marks: paths.map(keepContentDivision) };
}

/** Only the content of a file is displayed in parts. The division of a write-only value must not outlive the value. */
function keepContentDivision(mark: ValuePathWithMarks): ValuePathWithMarks {
  const { path, marks, division } = mark;
  return division === undefined || isWithinPath(path, textPath) ? mark : { path, marks };
}

/** Applies `ignore_changes` by copying the ignored values from the existing object into the configuration. */
function withIgnoredChanges(
  { lifecycle, type }: LoadedResource,
  config: Value,
  refreshed: RefreshedInstance | undefined,
): Value {
  const { ignoreChanges } = lifecycle;
  if (ignoreChanges.length === 0 || refreshed === undefined || isNull(refreshed.object)) return config;
  // A tainted object is replaced, and its replacement must use the configured values.
  if (refreshed.stored.tainted) return config;
  return applyIgnoreChanges(type.schema, config, refreshed.object, ignoreChanges);
}
