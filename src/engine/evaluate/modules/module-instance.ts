/**
 * @module Builds the tree of module instances from the root module and the `for_each` or `count` of each module call.
 */

import { join, relative } from "node:path";
import type { Configuration, ModuleCall } from "../../../compiler/index.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { type InstanceKey, inModule, withKey } from "../../../values/address.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import { type InstanceBindings, unknownBindings } from "../names/instance-bindings.ts";
import {
  getInstanceBindings,
  type InstanceExpansion,
  listInstanceKeys,
} from "../resources/instance-expansion.ts";

/** The root module, or one instance of a child module. */
export interface ModuleInstance {
  /** The module's address, such as `module.a["x"].module.b`. It is empty for the root module. */
  readonly address: string;
  readonly configuration: Configuration;
  /** The addresses of the module's resources, relative to the module. */
  readonly resources: ReadonlySet<string>;
  /** The value of `path.module`, which is relative to the root module's directory. */
  readonly directory: string;
  /** The call that created this instance, or undefined for the root module. */
  readonly caller: ParentModuleCall | undefined;
  /**
   * Returns the instances of the named module call, or undefined if the call does not exist or its module is not
   * loaded.
   */
  called(name: string): ModuleCallInstances | undefined;
}

/** The module call that created a module instance, and the module that contains the call. */
export interface ParentModuleCall {
  readonly module: ModuleInstance;
  readonly call: ModuleCall;
  /** The instance key that the call's `count` or `for_each` assigned to the module instance. */
  readonly key: InstanceKey;
  /** The values of `each` and `count` in the arguments of the call. */
  readonly self: InstanceBindings;
}

/** The instances of one module call. */
export interface ModuleCallInstances {
  /**
   * The evaluated `count` or `for_each` of the module call. If the value is not known yet, `instances` contains a
   * single placeholder.
   */
  readonly expansion: InstanceExpansion | "unknown";
  readonly instances: ReadonlyMap<InstanceKey, ModuleInstance>;
}

/** Determines the instances of a module call. Returns undefined after reporting an error. */
export type ModuleCallExpander = (
  module: ModuleInstance,
  call: ModuleCall,
) => InstanceExpansion | "unknown" | undefined;

/**
 * Creates the root module instance. Child instances are created on demand.
 *
 * @param expandCall is invoked once for each call in each module instance, when the call's instances are first needed
 */
export function createRootModule(
  configuration: Configuration,
  expandCall: ModuleCallExpander,
  problems: DiagnosticCollector,
): ModuleInstance {
  const resourcesByConfiguration = new Map<Configuration, ReadonlySet<string>>();
  const createInstance = (
    { address, directory, caller }: Pick<ModuleInstance, "address" | "directory" | "caller">,
    called: Configuration,
  ): ModuleInstance => {
    const resources = resourcesByConfiguration.getOrInsertComputed(
      called,
      () => new Set(called.resources.map((resource) => resource.address)),
    );
    const known = new Map<string, ModuleCallInstances | undefined>();
    const expanding = new Set<string>();
    const module: ModuleInstance = {
      address,
      directory,
      caller,
      configuration: called,
      resources,
      called(name) {
        if (known.has(name)) return known.get(name);
        const call = called.modules.get(name);
        if (call?.configuration === undefined) return undefined;
        if (expanding.has(name)) {
          problems.report(moduleCycleError(call));
          return undefined;
        }
        expanding.add(name);
        const expansion = expandCall(module, call);
        const found = expansion && createInstances(module, call, call.configuration, expansion);
        known.set(name, found);
        return found;
      },
    };
    return module;
  };
  function createInstances(
    module: ModuleInstance,
    call: ModuleCall,
    called: Configuration,
    expansion: InstanceExpansion | "unknown",
  ): ModuleCallInstances {
    const source = call.source ?? ".";
    const installed = module.configuration.downloads?.get(source);
    const directory =
      installed === undefined
        ? relativeDirectory(module.directory, source)
        : relative(configuration.directory, installed);
    const instances = new Map<InstanceKey, ModuleInstance>();
    for (const key of expansion === "unknown" ? [undefined] : listInstanceKeys(expansion)) {
      const address = inModule(module.address, `module.${withKey(call.name, key)}`);
      const self = expansion === "unknown" ? unknownBindings : getInstanceBindings(expansion, key);
      instances.set(key, createInstance({ address, directory, caller: { module, call, key, self } }, called));
    }
    return { expansion, instances };
  }
  // Use "." so that `path.module` is relative to the configuration directory, as it is in OpenTofu.
  return createInstance({ address: "", directory: ".", caller: undefined }, configuration);
}

/** Yields a module instance and all of its descendants, with each parent before its children. */
export function* moduleInstances(root: ModuleInstance): Iterable<ModuleInstance> {
  yield root;
  for (const name of root.configuration.modules.keys()) {
    for (const instance of root.called(name)?.instances.values() ?? []) yield* moduleInstances(instance);
  }
}

/**
 * Returns the chain of `module` blocks from this module up to the root module. Every resource in the module inherits
 * their `depends_on` arguments.
 */
export const listCallers = ({ caller }: ModuleInstance): readonly ParentModuleCall[] =>
  caller === undefined ? [] : [caller, ...listCallers(caller.module)];

/** Returns a child module's directory in the form that OpenTofu uses, such as `modules/web` or `../shared`. */
const relativeDirectory = (from: string, source: string): string => join(from, source).replace(/\/$/, "");

const moduleCycleError = ({ name, range, forEach, count }: ModuleCall) =>
  errorDiagnostic(
    "dependency-cycle",
    "Dependency cycle between modules",
    `The count or for_each argument of module "${name}" depends on the module's own outputs. Remove that reference.`,
    { range: forEach ?? count ?? range },
  );
