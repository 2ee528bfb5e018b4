/** @module Defines the `Circuit` construct and the `host` and `each` references. */
import type { Construct } from "constructs";
import { BlockConstruct, type CommonConstructOptions, type Dependency } from "./block-construct.ts";
import { expr } from "./expression.ts";
import type { Input, Inputs } from "./input-types.ts";
import type { Definition } from "./kind.ts";
import type { Facts, Ssh } from "./kinds.generated.ts";
import {
  Handler,
  type HandlerOptions,
  Module,
  type ModuleOptions,
  Step,
  type StepOptions,
} from "./step-handler-module.ts";

/** A number of hosts, given as a count or as a percentage. */
type HostCount = number | `${number}%`;

export interface CircuitProps extends CommonConstructOptions {
  /**
   * The circuit's hosts, keyed by name. An address may refer to a resource that the same plan creates. Omit the hosts
   * to define a circuit module.
   */
  hosts?: Input<Record<string, string | Host>>;
  /** The default login settings for all hosts of the circuit. */
  ssh?: Input<Ssh>;
  /** The resources, modules and circuits that must be applied before this circuit. */
  depends_on?: readonly Dependency[];
  /**
   * Applies the circuit in batches of hosts. Each batch completes all steps and handlers before the next one starts.
   * `pause` is a duration such as `"30s"`.
   */
  rollout?: Inputs<{
    batch?: HostCount | readonly HostCount[];
    max_failures?: HostCount;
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
  /** The behavior when a host has been removed from `hosts` and is unreachable. Defaults to `fail`. */
  on_host_gone?: "fail" | "forget";
  /** The behavior when a host in `hosts` is unreachable. Defaults to `fail`. */
  on_unreachable?: "fail" | "skip";
  /**
   * The history of renamed steps, handlers, modules and hosts, oldest first. Each entry works like a `moved` block, for
   * example `{ from: "step.old", to: "step.new" }`.
   */
  moved?: readonly { from: string; to: string | BlockConstruct }[];
}

/**
 * A set of hosts and the steps to run on them, comparable to an Ansible play. Steps run in the order in which they are
 * created.
 *
 * @example
 * const web = new Circuit(app, "web", { hosts: { web1: "10.0.1.5" } });
 * const reload = web.handler("reload", serviceAction({ name: "nginx", action: "reload" }));
 * web.step("config", file({ path: "/etc/nginx/nginx.conf", content }), { notify: [reload] });
 */
export class Circuit extends BlockConstruct {
  /** The circuit's options, which aspects may modify before synthesis. */
  readonly options: Omit<CircuitProps, "name">;

  constructor(scope: Construct, id: string, { name, ...options }: CircuitProps = {}) {
    super(scope, id, "circuit", name);
    this.options = options;
  }

  /** Appends a step to the circuit and returns it. */
  step<S, A>(
    id: string,
    definition: Definition<"step", S, A>,
    options?: StepOptions<NoInfer<S>>,
  ): Step<S, A> {
    return new Step(this, id, definition, options);
  }

  /** Adds a handler to the circuit and returns it, so that steps can list it in `notify`. */
  handler<S, A>(
    id: string,
    definition: Definition<"handler", S, A>,
    options?: HandlerOptions,
  ): Handler<S, A> {
    return new Handler(this, id, definition, options);
  }

  /** Appends a call to a circuit module and returns it. */
  module<Outputs = unknown, Source extends string = string>(
    id: string,
    options: ModuleOptions<Source>,
  ): Module<Outputs, Source> {
    return new Module(this, id, options);
  }

  toBody(): object {
    return this.options;
  }
}

/** An entry in a circuit's `hosts` map. */
export interface Host extends Ssh {
  /** The host name or IP address to connect to. */
  address: string;
  /**
   * The groups that the host belongs to. They can be used in `host.groups`, `-limit` and a rollout's `first` setting.
   */
  groups?: readonly string[];
  /** Arbitrary data about the host, which expressions can read as `host.vars`. */
  vars?: unknown;
}

/** A reference to the current host, for use in steps and handlers. */
export const host = expr<{
  name: string;
  address: string;
  port: number;
  groups: readonly string[];
  vars: unknown;
  facts: Facts;
}>`host`;

/** A reference to the current key and value in a step or module that has `for_each`. */
export const each = expr<{ key: string; value: unknown }>`each`;
