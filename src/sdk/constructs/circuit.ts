/**
 * @module A circuit as a construct.
 */
import type { Construct } from "constructs";
import { type CommonOptions, type Dependency, Element } from "./element.ts";
import { expr } from "./expression.ts";
import type { Input, Inputs } from "./input.ts";
import type { Definition } from "./kind.ts";
import type { Facts, Ssh } from "./kinds.generated.ts";
import {
  Handler,
  type HandlerOptions,
  Module,
  type ModuleOptions,
  Step,
  type StepOptions,
} from "./members.ts";

/** A number of hosts, or a percentage of them. */
type Share = number | `${number}%`;

export interface CircuitProps extends CommonOptions {
  /** By name. Addresses may be attributes of resources that the same plan creates. Without hosts it is a module for others. */
  hosts?: Input<Record<string, string | Host>>;
  /** The login of all hosts. */
  ssh?: Input<Ssh>;
  depends_on?: readonly Dependency[];
  /** Hosts in batches, each through all steps and handlers before the next. `pause` is a duration such as `"30s"`. */
  rollout?: Inputs<{
    batch?: Share | readonly Share[];
    max_failures?: Share;
    pause?: string;
    first?: readonly string[];
  }>;
  /** `step` (default): a step starts when the one before has finished on every host. `host`: hosts do not wait. */
  order?: "step" | "host";
  /** `host` (default): a failure stops its own host. `stop`: it stops everything. */
  on_failure?: "host" | "stop";
  /** For a host that is no longer listed and does not answer. Default `fail`. */
  on_host_gone?: "fail" | "forget";
  /** For a listed host that does not answer. Default `fail`. */
  on_unreachable?: "fail" | "skip";
  /** Renamed members and hosts, the oldest first: `{ from: "step.old", to: "step.new" }`. */
  moved?: readonly { from: string; to: string | Element }[];
}

/**
 * Hosts, with steps that run in the order in which they are created.
 *
 * @example
 * const web = new Circuit(app, "web", { hosts: { web1: "10.0.1.5" } });
 * const reload = web.handler("reload", serviceAction({ name: "nginx", action: "reload" }));
 * web.step("config", file({ path: "/etc/nginx/nginx.conf", content }), { notify: [reload] });
 */
export class Circuit extends Element {
  /** Aspects may change them. */
  readonly options: Omit<CircuitProps, "name">;

  constructor(scope: Construct, id: string, { name, ...options }: CircuitProps = {}) {
    super(scope, id, "circuit", name);
    this.options = options;
  }

  step<S, A>(
    id: string,
    definition: Definition<"step", S, A>,
    options?: StepOptions<NoInfer<S>>,
  ): Step<S, A> {
    return new Step(this, id, definition, options);
  }

  handler<S, A>(
    id: string,
    definition: Definition<"handler", S, A>,
    options?: HandlerOptions,
  ): Handler<S, A> {
    return new Handler(this, id, definition, options);
  }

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

/** An entry of a circuit's `hosts`. */
export interface Host extends Ssh {
  /** Host name or IP address. */
  address: string;
  /** For `host.groups`, `-limit` and a rollout's `first`. */
  groups?: readonly string[];
  /** Any data about the host, for `host.vars`. */
  vars?: unknown;
}

/** The host of each instance of a step or handler. */
export const host = expr<{
  name: string;
  address: string;
  port: number;
  groups: readonly string[];
  vars: unknown;
  facts: Facts;
}>`host`;

/** The key and value of each instance of a step or module with `for_each`. */
export const each = expr<{ key: string; value: unknown }>`each`;
