/**
 * @module Evaluates the configured instances in a refresh-only run, where references resolve to the objects that were
 * read from the hosts.
 */
import type { InstanceKey } from "../../../values/address.ts";
import { isNull, type Value } from "../../../values/value.ts";
import type { Loaded, LoadedResource } from "../../evaluate/load.ts";
import { callersOf } from "../../evaluate/modules/module-instance.ts";
import { PhaseValues } from "../../evaluate/names/phase-values.ts";
import { anySelf, type Self } from "../../evaluate/names/self.ts";
import { createWorld, type World } from "../../evaluate/names/world.ts";
import { expandResource, keysOf, selfOf } from "../../evaluate/resources/expansion.ts";
import { type Subject, subjectOf } from "../../evaluate/resources/subject.ts";
import type { Plan } from "../../plan.ts";

export interface ConfiguredInstance {
  readonly resource: LoadedResource;
  readonly key: InstanceKey;
  readonly subject: Subject;
  /** Returns the marked configured object, or undefined if evaluation fails. */
  readonly evaluate: () => Value | undefined;
}

/**
 * Lists the configured instances by address, in dependency order. Resources that cannot be expanded are omitted.
 *
 * @param plan a refresh-only plan, which supplies the values of resources
 */
export function configuredInstances(
  { changes }: Plan,
  loaded: Loaded,
): ReadonlyMap<string, ConfiguredInstance> {
  const found = new Map(changes.map(({ address, after }) => [address, after]));
  const values = new PhaseValues();
  const world = createWorld({ ...loaded.surroundings, fixed: new Map() }, values, () => undefined);
  const instances = new Map<string, ConfiguredInstance>();
  for (const [name, resource] of loaded.resources) {
    // The placeholder for a module with unknown instances has an address that cannot occur in a state.
    if (callersOf(resource.module).some(({ self }) => self === anySelf)) continue;
    const { expansion } = expandResource(resource.resource, world.scope({}, undefined, resource.module));
    if (expansion === undefined) continue;
    values.declare(name, expansion, resource.type.objectType);
    for (const key of keysOf(expansion)) {
      const subject = subjectOf(resource.resource, name, key, expansion);
      const object = found.get(subject.address);
      if (object !== undefined && !isNull(object)) values.set(name, key, object);
      const evaluate = () => decoded(resource, selfOf(expansion, key), world);
      instances.set(subject.address, { resource, key, subject, evaluate });
    }
  }
  return instances;
}

function decoded({ decoder, module }: LoadedResource, self: Self, world: World): Value | undefined {
  let isValid = true;
  const object = decoder.decode(world.scope(self, [], module), ({ severity }) => {
    isValid &&= severity !== "error";
  });
  return isValid ? object : undefined;
}
