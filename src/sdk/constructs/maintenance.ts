/** @module Defines the constructs for a `maintenance` block and its actions. */
import type { Construct } from "constructs";
import { ConfigBlockConstruct, type ConfigBlockConstructProps } from "./block-construct.ts";
import { recordCallSite } from "./call-site.ts";
import type { Definition } from "./kind.ts";
import { findCircuit, type StepOptions } from "./step-handler-module.ts";

export interface MaintenanceOptions extends ConfigBlockConstructProps {
  /** The steps, handlers and modules whose changes take a host out of service. Defaults to all of them. */
  watch?: readonly ConfigBlockConstruct[];
}

export type MaintenanceActionOptions = Pick<
  StepOptions,
  | "name"
  | "run_on"
  | "on_unreachable"
  | "when"
  | "ssh"
  | "trusted_users"
  | "trusted_groups"
  | "allow_findings"
>;

/**
 * Takes each host out of service before a watched change, and returns it to service afterwards.
 *
 * @example
 * const balancer = shop.maintenance("balancer");
 * balancer.before("drain", commandAction({ run: `lb drain ${host.name}` }), { run_on: "lb1" });
 * balancer.after("ready", commandAction({ run: `lb ready ${host.name}` }), { run_on: "lb1" });
 */
export class Maintenance extends ConfigBlockConstruct {
  /** The options that were passed to the constructor. CDK aspects may modify them before synthesis. */
  readonly options: Omit<MaintenanceOptions, "name">;

  /** @throws SynthesisError if `scope` is not inside a `Circuit` */
  constructor(scope: Construct, id: string, { name, ...options }: MaintenanceOptions = {}) {
    super(scope, id, "maintenance", name, findCircuit(scope, "maintenance", id));
    this.options = options;
  }

  /** Adds an action that runs ahead of the first watched change on a host. Actions run in the order of their creation. */
  before<S, A>(
    id: string,
    definition: Definition<"handler", S, A>,
    options: MaintenanceActionOptions = {},
  ): void {
    recordCallSite(new MaintenanceAction(this, id, "before", definition, options), this.before);
  }

  /** Adds an action that runs after the last step and handler, and stays pending until it succeeds. */
  after<S, A>(
    id: string,
    definition: Definition<"handler", S, A>,
    options: MaintenanceActionOptions = {},
  ): void {
    recordCallSite(new MaintenanceAction(this, id, "after", definition, options), this.after);
  }

  toBody(): object {
    return this.options;
  }
}

class MaintenanceAction extends ConfigBlockConstruct {
  readonly #body: object;

  constructor(
    block: Maintenance,
    id: string,
    phase: "before" | "after",
    { kind, settings }: { readonly kind: string; readonly settings: object },
    { name, ...options }: MaintenanceActionOptions,
  ) {
    super(block, id, phase, name, block);
    this.#body = { [kind]: settings, ...options };
  }

  toBody(): object {
    return this.#body;
  }
}
