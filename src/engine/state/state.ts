/**
 * @module The in-memory model of a state in OpenTofu's state format version 4.
 *
 * Objects are kept as JSON text, because only the provider has their schemas and their numbers may exceed JavaScript's
 * precision. Instances are immutable, and {@link MutableState} adds or removes one in constant time.
 */
import { type InstanceKey, type ParsedResourceAddress, resourceAddress } from "../../values/address.ts";

/** The OpenTofu version that is written to the `terraform_version` field of a new state. */
export const stateToolVersion = "1.12.0";

/** A resource instance in the state. */
export interface StateInstance {
  readonly key: InstanceKey;
  readonly tainted: boolean;
  readonly schemaVersion: number;
  /** The attributes of the object, as JSON text. */
  readonly attributes: string;
  /** The paths of the sensitive values (`sensitive_attributes`), as JSON text. */
  readonly sensitivePaths: string;
  readonly private: Uint8Array;
  /** The sorted addresses of all resources that the instance depends on, directly or indirectly. */
  readonly dependencies: readonly string[];
  readonly createBeforeDestroy: boolean;
  /** Set if the resource had `destroy = false`, which still applies after the resource has left the configuration. */
  readonly skipDestroy?: true;
  /**
   * The deposed key (8 hexadecimal digits). Only set on an old object that is awaiting deletion after a
   * `create_before_destroy` replacement.
   */
  readonly deposed?: string;
}

/** A resource in the state, with its instances. */
export interface StateResource extends ParsedResourceAddress {
  readonly instances: ReadonlyMap<InstanceKey, StateInstance>;
  /** The deposed objects that are awaiting deletion, indexed by deposed key. May be omitted if there are none. */
  readonly deposed?: ReadonlyMap<string, StateInstance>;
}

export interface StateOutput {
  /** The value of the output, as JSON text. */
  readonly value: string;
  /** The type of the output, as JSON text. */
  readonly type: string;
  readonly sensitive: boolean;
}

/** A state entry that Conn3x does not manage, such as another provider's resource. It is written back unchanged. */
export interface UnmanagedStateResource {
  /** The module address, which is used to sort the resources in the file. */
  readonly module: string;
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  /** The full address for messages, such as `module.a.null_resource.b`. */
  readonly address: string;
  readonly json: string;
}

/** The parsed content of a state file. */
export interface StateFile {
  readonly toolVersion: string;
  readonly serial: number;
  /** The unique ID of the state's history. Empty if the state has never been written. */
  readonly lineage: string;
  readonly outputs: ReadonlyMap<string, StateOutput>;
  /**
   * The resources, keyed by an address such as `conn3x_file.web__config` or `module.a["x"].conn3x_file.web__config`.
   */
  readonly resources: ReadonlyMap<string, StateResource>;
  /**
   * The source address of the provider that manages {@link resources}, such as `registry.example.org/acme/conn3x`. It is
   * absent for the default address.
   */
  readonly providerSource?: string;
  readonly foreign: readonly UnmanagedStateResource[];
  /** The barriers of the circuits (rule C23), which no command shows. Absent if there are none. */
  readonly barriers?: readonly UnmanagedStateResource[];
  /** The `check_results` field, as JSON text. */
  readonly checkResults: string;
}

export const emptyStateFile: StateFile = {
  toolVersion: stateToolVersion,
  serial: 0,
  lineage: "",
  outputs: new Map(),
  resources: new Map(),
  foreign: [],
  checkResults: "null",
};

/** Checks whether a state has neither resources nor outputs. */
export const isEmptyState = ({ resources, outputs, foreign }: StateFile): boolean =>
  resources.size + outputs.size + foreign.length === 0;

interface MutableStateResource extends StateResource {
  readonly instances: Map<InstanceKey, StateInstance>;
  readonly deposed: Map<string, StateInstance>;
}

/** The mutable state of a run: the current instances, outputs and check results. */
export class MutableState {
  #base: StateFile;
  readonly #resources = new Map<string, MutableStateResource>();
  #outputs: ReadonlyMap<string, StateOutput>;
  #checkResults: string;

  constructor(base: StateFile) {
    this.#base = base;
    this.#outputs = base.outputs;
    this.#checkResults = base.checkResults;
    for (const [address, { module, type, name, instances, deposed }] of base.resources) {
      this.#resources.set(address, {
        module,
        type,
        name,
        instances: new Map(instances),
        deposed: new Map(deposed),
      });
    }
  }

  get resources(): ReadonlyMap<string, StateResource> {
    return this.#resources;
  }

  get outputs(): ReadonlyMap<string, StateOutput> {
    return this.#outputs;
  }

  /** The `check_results` field, as JSON text. */
  get checkResults(): string {
    return this.#checkResults;
  }

  get(resource: string, key: InstanceKey): StateInstance | undefined {
    return this.#resources.get(resource)?.instances.get(key);
  }

  /** Returns the current object of an instance, followed by its deposed objects. */
  objects(resource: string, key: InstanceKey): readonly StateInstance[] {
    const { instances, deposed } = this.#resources.get(resource) ?? {};
    const current = instances?.get(key);
    const old = [...(deposed?.values() ?? [])].filter((object) => object.key === key);
    return current === undefined ? old : [current, ...old];
  }

  /** Adds or replaces an instance. A deposed object is stored separately and does not replace the current object. */
  put(type: string, name: string, instance: StateInstance, module = ""): void {
    const address = resourceAddress({ module, type, name });
    const resource = this.#resources.getOrInsertComputed(address, () => ({
      module,
      type,
      name,
      instances: new Map(),
      deposed: new Map(),
    }));
    if (instance.deposed === undefined) resource.instances.set(instance.key, instance);
    else resource.deposed.set(instance.deposed, instance);
  }

  /** Removes an instance's current object, or one of its deposed objects if `deposed` is set. */
  remove(address: string, key: InstanceKey, deposed?: string): void {
    const resource = this.#resources.get(address);
    if (resource === undefined) return;
    if (deposed === undefined) resource.instances.delete(key);
    else resource.deposed.delete(deposed);
    if (resource.instances.size + resource.deposed.size === 0) this.#resources.delete(address);
  }

  setOutputs(outputs: ReadonlyMap<string, StateOutput>): void {
    this.#outputs = outputs;
  }

  setCheckResults(text: string): void {
    this.#checkResults = text;
  }

  setUnmanagedResources(resources: Partial<Pick<StateFile, "foreign" | "barriers">>): void {
    this.#base = { ...this.#base, ...resources };
  }

  /** Returns the state as a `StateFile`. The result is not a copy, so serialise it before modifying the state again. */
  toFile(identity: { readonly serial: number; readonly lineage: string }): StateFile {
    const parts = { outputs: this.#outputs, resources: this.#resources, checkResults: this.#checkResults };
    return { ...this.#base, ...identity, ...parts };
  }
}
