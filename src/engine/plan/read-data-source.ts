/** @module Reads one instance of a data source during planning or apply. */
import { remoteStateType } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { markPaths } from "../../values/marks.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { findSensitivePaths } from "../../values/schema/sensitive-paths.ts";
import type { Value } from "../../values/value.ts";
import type { EncryptionInputs } from "../encryption/load-keyring.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { failedPostconditions, failedPreconditions } from "./checks/instance-conditions.ts";
import { evaluateInstanceConfig } from "./instance-config.ts";
import type { InstanceToPlan } from "./plan-instance.ts";
import { markedObject } from "./planned-instance.ts";
import { readRemoteState } from "./read-remote-state.ts";

/**
 * Evaluates and reads a data source instance, and checks its preconditions and postconditions.
 * @returns the diagnostics and the data, with sensitive values marked. The data is absent after an error, or if the
 *   configuration contains unknown values.
 */
export async function readData(
  { loaded, self, subject }: Pick<InstanceToPlan, "loaded" | "self" | "subject">,
  scopes: ScopeFactory,
  provider: Provider,
  encryption: EncryptionInputs,
): Promise<{ readonly object?: Value; readonly diagnostics: readonly Diagnostic[] }> {
  const { type } = loaded;
  const diagnostics: Diagnostic[] = [];
  const passes = (found: readonly Diagnostic[]): boolean => {
    diagnostics.push(...found);
    return !hasErrors(found);
  };
  if (!passes(failedPreconditions(loaded, self, scopes))) return { diagnostics };
  const configured = evaluateInstanceConfig({ loaded, self, refreshed: undefined }, scopes, [], passes);
  if (configured === undefined) return { diagnostics };
  const { config, marks } = configured;
  const invalid = withoutSecrets(provider.validateDataConfig(type.name, config), config, marks);
  if (!passes(invalid) || !isWhollyKnown(config)) return { diagnostics };
  const sensitivePaths = marks.map(({ path }) => path);
  const read = await provider.readData({
    type: type.name,
    config,
    sensitive: marks.length > 0,
    sensitivePaths,
    readInEngine:
      type.name === remoteStateType
        ? () => readRemoteState(markPaths(config, marks), subject.address, encryption)
        : undefined,
  });
  if (!passes(withoutSecrets(read.diagnostics, config, marks))) return { diagnostics };
  const returned = (read.sensitivePaths ?? []).map((path) => ({
    path,
    marks: new Set(["sensitive"] as const),
  }));
  const object = markedObject(type, read.state, [
    ...marks,
    ...returned,
    ...findSensitivePaths(type, read.state),
  ]);
  return passes(failedPostconditions(loaded, self, object, scopes))
    ? { object, diagnostics }
    : { diagnostics };
}
