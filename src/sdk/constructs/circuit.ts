/**
 * @module Defines the `Circuit` construct, which is similar to an Ansible play, and the `host` and `each` objects that
 * its steps can refer to.
 */

import type { Construct } from "constructs";
import { type CommonCircuitBlockOptions, ConfigBlockConstruct, type Dependency } from "./block-construct.ts";
import { recordCallSite } from "./call-site.ts";
import { expr, reference } from "./expression.ts";
import type { Input, Inputs, Reference } from "./input-types.ts";
import type { Definition } from "./kind.ts";
import type { Facts, Ssh } from "./kinds.generated.ts";
import { Maintenance, type MaintenanceOptions } from "./maintenance.ts";
import {
  Handler,
  type HandlerOptions,
  Module,
  type ModuleOptions,
  Step,
  type StepOptions,
} from "./step-handler-module.ts";

/** A number of hosts, given as a count or as a percentage. */
type HostCountOrPercentage = number | `${number}%`;

export interface CircuitProps extends CommonCircuitBlockOptions {
  /**
   * The hosts to run the steps on, keyed by name. An address may come from a resource that the same plan creates. Omit
   * this option to define a reusable module, similar to an Ansible role.
   */
  hosts?: Input<Record<string, string | Host>>;
  /** The default SSH connection settings for every host in `hosts`. */
  ssh?: Input<Ssh>;
  /** The circuit's local values, which can differ between hosts. Use {@link Circuit.local} to add and read one. */
  locals?: Readonly<Record<string, unknown>>;
  /** The resources, modules and other `Circuit` constructs that must be applied first. */
  depends_on?: readonly Dependency[];
  /**
   * Applies changes to the hosts in batches, like Ansible's `serial`. Each batch completes all steps and handlers
   * before the next one starts. `pause` is the time to wait between batches, such as `"30s"`.
   */
  rollout?: Inputs<{
    batch?: HostCountOrPercentage | readonly HostCountOrPercentage[];
    max_failures?: HostCountOrPercentage;
    pause?: string;
    first?: readonly string[];
  }>;
  /**
   * The execution order. With `step` (the default), each step finishes on all hosts before the next one starts. With
   * `host`, hosts proceed independently.
   */
  order?: "step" | "host";
  /** The effect of a failure. `host` (the default) stops only the host that failed, and `stop` stops all hosts. */
  on_failure?: "host" | "stop";
  /** Whether to destroy the objects of a host that was removed from `hosts` (the default), or to leave the host untouched. */
  on_host_removed?: "destroy" | "forget";
  /**
   * For a circuit that is called as a module, `keep` leaves its objects in place when the module is removed from a host.
   * With `delete` (the default), and for a removed `for_each` key or a false `when`, each step's `on_remove` decides.
   */
  on_remove?: Input<"delete" | "keep">;
  /** Whether to fail (the default) or skip a host in `hosts` if it is unreachable. */
  on_unreachable?: "fail" | "skip";
  /** Whether OpenTofu and Terraform may run this circuit at the same time as the other circuits of its hosts. */
  concurrent?: boolean;
  /**
   * The history of renamed steps, handlers, modules and hosts, oldest first. Each entry works like a `moved` block, for
   * example `{ from: "step.old", to: "step.new" }`.
   */
  moved?: readonly { from: string; to: string | ConfigBlockConstruct }[];
}

/**
 * A set of hosts and the steps to run on them, comparable to an Ansible play. Steps run in the order in which they are
 * created.
 *
 * @example
 * const web = new Circuit(app, "web", { hosts: { web1: "192.0.2.5" } });
 * const reload = web.handler("reload", serviceAction({ name: "nginx", action: "reload" }));
 * web.step("config", file({ path: "/etc/nginx/nginx.conf", content }), { notify: [reload] });
 */
export class Circuit extends ConfigBlockConstruct {
  /** The options that were passed to the constructor. CDK aspects may modify them before synthesis. */
  readonly options: Omit<CircuitProps, "name">;
  /** A reference to the circuit's hosts and their facts, keyed by host name. Any circuit or output can use it. */
  readonly hosts = reference<Record<string, HostObject>>(() => `circuit.${this.name}.hosts`, true);

  constructor(scope: Construct, id: string, { name, ...options }: CircuitProps = {}) {
    super(scope, id, "circuit", name);
    this.options = options;
  }

  /**
   * Adds a local value that the steps, handlers and modules of this circuit can use, and returns a reference to it. The
   * value can refer to `host`, to facts and to steps.
   */
  local<T>(name: string, value: Input<T>): Reference<T> {
    this.options.locals = { ...this.options.locals, [name]: value };
    return reference<T>(() => `local.${name}`);
  }

  /** Adds a step, similar to an Ansible task, and returns it. Steps run in the order in which they are added. */
  step<S, A>(
    id: string,
    definition: Definition<"step", S, A>,
    options?: StepOptions<NoInfer<S>>,
  ): Step<S, A> {
    return recordCallSite(new Step(this, id, definition, options), this.step);
  }

  /** Adds a handler and returns it, so that steps can list it in `notify`. */
  handler<S, A>(
    id: string,
    definition: Definition<"handler", S, A>,
    options?: HandlerOptions,
  ): Handler<S, A> {
    return recordCallSite(new Handler(this, id, definition, options), this.handler);
  }

  /**
   * Adds a call to a reusable module of steps, similar to including an Ansible role, and returns the `Module`
   * construct.
   */
  module<Outputs = unknown, Source extends string = string>(
    id: string,
    options: ModuleOptions<Source>,
  ): Module<Outputs, Source> {
    return recordCallSite(new Module(this, id, options), this.module);
  }

  /** Adds a block whose actions take each host out of service while it changes, and returns it. */
  maintenance(id: string, options?: MaintenanceOptions): Maintenance {
    return recordCallSite(new Maintenance(this, id, options), this.maintenance);
  }

  toBody(): object {
    return this.options;
  }
}

/** The address, SSH settings, groups and variables of one host in the `hosts` option. */
export interface Host extends Ssh {
  /** The host name or IP address to connect to. */
  address: string;
  /**
   * The groups that the host belongs to, like Ansible inventory groups. They can be used in `host.groups`, `-limit` and
   * `rollout.first`.
   */
  groups?: readonly string[];
  /** The network zone, whose workers manage the host. It has an effect only with a `fleet` block. */
  zone?: string;
  /** Arbitrary data about the host, which expressions can read as `host.vars`. */
  vars?: unknown;
}

/** The attributes of a host that expressions can read. */
interface HostObject {
  name: string;
  address: string;
  port: number;
  groups: readonly string[];
  vars: unknown;
  facts: Facts;
}

/** A reference to the current host, for use in steps, handlers, module variables and the local values of a circuit. */
export const host = expr<HostObject>`host`;

/** A reference to the current key and value in a step or module that has `for_each`. */
export const each = expr<{ key: string; value: unknown }>`each`;
