/** @module Resolves the settings that are unknown with `-untrusted`, if their ciphertexts and other inputs are the applied ones. */
import { findUnchangedSettings } from "../../core/index.ts";
import { getFields, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at, isWithinPath } from "../../values/path.ts";
import { isNull } from "../../values/value.ts";
import type { InputTracer } from "../evaluate/ciphertexts/input-tracer.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { EvaluatedInstanceConfig } from "./instance-config.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";

interface UndecryptedInstance {
  readonly loaded: LoadedResource;
  readonly self: InstanceBindings;
  readonly refreshed: RefreshedInstance | undefined;
  /** Is present only with `-untrusted`. */
  readonly inputTracer?: InputTracer | undefined;
}

/** Gives each unchanged setting its value from the state. A write-only setting has none, so it is only listed. */
export function withUnchangedSettings(
  { loaded, self, refreshed, inputTracer }: UndecryptedInstance,
  evaluated: EvaluatedInstanceConfig,
): EvaluatedInstanceConfig {
  if (inputTracer === undefined || isWhollyKnown(evaluated.config)) return evaluated;
  if (refreshed === undefined || isNull(refreshed.object)) return evaluated;
  const { schema } = loaded.type;
  const digests = inputTracer.digestSettings(loaded, self);
  const stored = { schema, object: refreshed.object, private: refreshed.private, digests };
  const unchangedSecrets: string[] = [];
  let { config, marks } = evaluated;
  for (const [name, applied] of findUnchangedSettings(stored)) {
    if (isWhollyKnown(getFields(config)!.get(name)!)) continue;
    if (schema.attributes[name]!.writeOnly) {
      unchangedSecrets.push(name);
      continue;
    }
    config = setPath(config, at(name), () => applied);
    // An unknown value may lack marks that the real one has.
    marks = [
      ...marks.filter(({ path }) => !isWithinPath(path, at(name))),
      ...refreshed.marks.filter(({ path }) => isWithinPath(path, at(name))),
    ];
  }
  return { config, marks, unchangedSecrets };
}
