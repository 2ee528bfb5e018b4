/**
 * @module Defines the PostgreSQL kinds so that they leave a standby alone. A standby receives its roles, databases and
 * grants from its primary, with a delay, so its objects always count as up to date.
 */
import {
  defineStep,
  type Plain,
  type SettingDeclarations,
  type StepDefinition,
} from "../../framework/index.ts";
import type { PostgresqlServerFacts } from "./psql.ts";

type Hook<R, T> = (request: R) => T;
type WithFacts = { readonly facts: PostgresqlServerFacts | null | undefined };

/** Returns a hook that calls `onStandby` instead of `hook` if the server is a standby. */
const unlessStandby =
  <R extends WithFacts, T>(hook: Hook<R, T>, onStandby: Hook<R, NoInfer<T>>): Hook<R, T> =>
  (request) =>
    request.facts?.isStandby ? onStandby(request) : hook(request);

const none = () => [];

/** Defines a kind whose steps change only a primary. */
export function definePostgresqlStep<
  S extends SettingDeclarations,
  F extends PostgresqlServerFacts,
  Q extends Plain,
>(definition: StepDefinition<S, F, Q, never>): ReturnType<typeof defineStep<S, F, Q>> {
  const { read, preconditions, plan, apply, delete: remove, removal } = definition;
  const { exists, values, secret, warnings } = read;
  return defineStep<S, F, Q>({
    ...definition,
    description: `${definition.description} On a standby, the step changes nothing and reports no drift, so one circuit can cover a primary and its standbys.`,
    read: {
      ...read,
      exists: unlessStandby(exists!, (request) => (request.isImport ? exists!(request) : "replica")),
      values: unlessStandby(values, (request) => preferSettings(values(request), request.settings)),
      ...(secret && { secret: unlessStandby(secret, () => ({ fingerprint: undefined })) }),
      ...(warnings && { warnings: unlessStandby(warnings, none) }),
    },
    ...(preconditions && { preconditions: unlessStandby(preconditions, none) }),
    plan: {
      ...plan,
      ...(plan?.check && { check: unlessStandby(plan.check, none) }),
      sideEffects: unlessStandby(plan?.sideEffects ?? (() => undefined), () => ({
        text: ["leaves this standby to its primary"],
      })),
    },
    apply: unlessStandby(apply, none),
    ...(remove && { delete: unlessStandby(remove, none) }),
    removal: {
      ...removal,
      ...(removal?.describe && { describe: unlessStandby(removal.describe, none) }),
      ...(removal?.leavesAccess && { leavesAccess: unlessStandby(removal.leavesAccess, none) }),
    },
  });
}

/** Replaces each observed value by that of its setting, if the step has one. */
const preferSettings = <V extends object>(observed: V, settings: Readonly<Record<string, unknown>>): V =>
  Object.fromEntries(Object.entries(observed).map(([name, value]) => [name, settings[name] ?? value])) as V;
