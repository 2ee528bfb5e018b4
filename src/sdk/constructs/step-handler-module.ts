/**
 * @module Defines the constructs for steps, handlers and module calls. Their options have the same names and meanings
 * as in docs/reference/language/.
 */
import { isAbsolute, resolve } from "node:path";
import type { Construct, IConstruct } from "constructs";
import { resourceName } from "../../compiler/index.ts";
import { type CommonCircuitBlockOptions, ConfigBlockConstruct, type Dependency } from "./block-construct.ts";
import { expr, reference } from "./expression.ts";
import type { Expression, Input, Inputs, Reference } from "./input-types.ts";
import type { Definition, Kind } from "./kind.ts";
import type { CommonAttributes, Drift, Ssh } from "./kinds.generated.ts";
import type { CheckedModuleSource, ModuleOutputs, ModuleVariables } from "./ready-made-circuit-types.ts";
import { pathFromTarget, SynthesisError } from "./synthesis-target.ts";

interface StepAndHandlerOptions extends CommonCircuitBlockOptions {
  /** SSH connection settings for this step or handler. They override the defaults in the enclosing `circuit` block. */
  ssh?: Input<Ssh>;
  /**
   * Runs the step or handler on a different host, like Ansible's `delegate_to`. Accepts the name of a host in any
   * circuit, a list of such names, or SSH connection settings.
   */
  run_on?: Input<string | readonly string[] | (Ssh & { address: string })>;
  /** With `skip`, the hosts in a `run_on` list that are down are left out, as long as one is reachable. */
  on_unreachable?: "fail" | "skip";
  /** A phrase that plans show, such as `restarts the API if its schema has changed`. It does not affect the host. */
  description?: string;
}

/** A check before or after a handler's action, as returned by `waitFor({ … })` or `command({ … })`. */
type HandlerCheck = Pick<Definition<"step" | "handler", unknown, unknown>, "kind" | "role"> & {
  readonly settings: object;
  readonly for_each?: Input<Record<string, unknown> | readonly unknown[]>;
};

type VerifyCheck = HandlerCheck & {
  /** A script that runs before the action. The check is skipped unless it succeeds. */
  readonly only_if_before?: Input<string>;
};

export interface HandlerOptions extends StepAndHandlerOptions {
  /** A condition that is evaluated per host. Where it is false, the handler ignores its notifications. */
  when?: Input<boolean>;
  /** Whether the circuit that calls this circuit as a module may notify the handler. */
  expose?: boolean;
  /** Whether a failure of the handler restores the files that its notifying steps have changed. */
  restore_on_failure?: boolean;
  /**
   * Checks that run in order after the action. If one fails, the handler stays pending. An entry with `for_each` is
   * repeated for each element of a collection, which its settings can refer to as `verify.key` and `verify.value`.
   */
  verify?: readonly VerifyCheck[];
  /** Checks in the same form as {@link verify} that run before the action. If one fails, the action does not run. */
  check?: readonly HandlerCheck[];
}

interface StepAndModuleOptions extends CommonCircuitBlockOptions {
  /**
   * A map or an array of strings. One instance is created per entry on each host, and `each` refers to the current
   * entry.
   */
  for_each?: Input<Record<string, unknown> | readonly string[]>;
  /** A condition that is evaluated per host. Hosts on which it is false are skipped. */
  when?: Input<boolean>;
  /** Whether to run on a single host instead of on every host, like Ansible's `run_once`. */
  run_once?: boolean;
  /** The handlers to notify. They run on each host where this step or module made a change. */
  notify?: readonly (HandlerConstruct | ModuleHandler)[];
  /** Additional dependencies. A handler in this list runs immediately before this step or module. */
  depends_on?: readonly (Dependency | ModuleHandler)[];
  /** The tags that `-tags` and `-skip-tags` match against. */
  tags?: readonly string[];
}

type HandlerConstruct = ConfigBlockConstruct & { readonly role: "handler" };

/** A reference to a handler that a module exposes, as returned by {@link Module.handler}. */
type ModuleHandler = Expression<{ readonly role: "handler" }>;

/** A custom condition for a variable validation, precondition or postcondition. */
export interface Condition {
  condition: Input<boolean>;
  error_message: Input<string>;
}

export interface StepOptions<Settings = Record<string, unknown>>
  extends StepAndModuleOptions,
    StepAndHandlerOptions {
  /**
   * Whether to delete the managed object, such as a file, when the step is removed from the configuration. By default,
   * it is deleted only if Conn3x created it.
   */
  on_remove?: Input<"delete" | "keep">;
  /** Controls how drift is handled. `ignore` lists the settings that are managed externally. */
  drift?: Inputs<Pick<Drift, "mode">> & {
    ignore?: readonly `${keyof Settings & string}${"" | `${"." | "["}${string}`}`[];
  };
  /**
   * Retries the step if it fails. `attempts` includes the first attempt and defaults to 3. `interval` is a duration and
   * defaults to `"5s"`.
   */
  retries?: Inputs<{ attempts?: number; interval?: string }>;
  /** Whether to continue with later steps if this step fails. */
  ignore_errors?: boolean;
  /** Whether the instances of `for_each` run one at a time on each host, in the order of their keys. */
  sequential?: boolean;
  /** The settings of OpenTofu's `lifecycle` block. */
  lifecycle?: {
    create_before_destroy?: boolean;
    prevent_destroy?: boolean;
    destroy?: boolean;
    ignore_changes?: readonly string[] | "all";
    replace_triggered_by?: readonly (Dependency | Expression)[];
    precondition?: readonly Condition[];
    postcondition?: readonly Condition[];
  };
}

export type ModuleOptions<Source extends string = string> = ModuleCallOptions<Source> &
  ModuleVariables<NoInfer<Source>>;

interface ModuleCallOptions<Source extends string> extends StepAndModuleOptions {
  /**
   * The module's source. It can be an absolute directory, a `./` or `../` path relative to the program's working
   * directory, or any other module source that HCL accepts.
   */
  source: CheckedModuleSource<Source>;
  version?: string;
  /** The name of the `circuit` block to run, if the module defines more than one. */
  circuit?: string;
  /** The default drift mode of the module's steps, which can differ between hosts. */
  drift?: Inputs<Pick<Drift, "mode">>;
}

/**
 * Returns the circuit in which a new construct is created.
 *
 * @param type the block type of the new construct, for the error message
 * @throws SynthesisError if `scope` is not inside a circuit
 */
export function findCircuit(scope: Construct, type: string, id: string): IConstruct {
  const circuit = scope.node.scopes.findLast(
    (one) => one instanceof ConfigBlockConstruct && ["circuit", "procedure"].includes(one.blockType),
  );
  if (circuit !== undefined) return circuit;
  throw new SynthesisError(
    scope,
    `The ${type} "${id}" must be created inside a Circuit, either directly or in a nested construct.`,
  );
}

abstract class StepHandlerOrModuleConstruct<
  Options extends CommonCircuitBlockOptions,
> extends ConfigBlockConstruct {
  declare readonly owner: ConfigBlockConstruct;
  /** The options of this step, handler or module call. CDK aspects may modify them before synthesis. */
  readonly options: Omit<Options, "name">;

  protected constructor(scope: Construct, id: string, type: string, { name, ...options }: Options) {
    super(scope, id, type, name, findCircuit(scope, type, id));
    this.options = options;
  }

  /** The resource type that this step or handler compiles to, or `module` for a module call. */
  protected abstract get compiledType(): string;

  protected compiledAddress(scope: IConstruct): string {
    this.requireSameTarget(scope);
    return `${this.compiledType}.${resourceName(this.owner.name, this.name)}`;
  }

  override addressFrom(scope: IConstruct): string {
    return scope.node.scopes.includes(this.owner) ? super.addressFrom(scope) : this.compiledAddress(scope);
  }
}

/**
 * A step, which is similar to an Ansible task. It manages one object, such as a file, or runs one command on each host.
 */
export class Step<
  Settings = Record<string, unknown>,
  Attributes = unknown,
> extends StepHandlerOrModuleConstruct<StepOptions> {
  readonly kind: string;
  /** The step's settings, such as `path` for a file. CDK aspects may modify them before synthesis. */
  readonly settings: Inputs<Settings>;
  /**
   * A reference to all instances of the step, keyed by host name (`HOST/KEY` if the step uses `for_each`). Use it to
   * refer to the step from outputs, other resources and other `circuit` blocks.
   */
  readonly instances = reference<Record<string, Settings & Attributes & CommonAttributes>>(
    (scope) => this.compiledAddress(scope),
    true,
  );

  constructor(
    scope: Construct,
    id: string,
    { kind, settings }: Definition<"step", Settings, Attributes>,
    options: StepOptions<NoInfer<Settings>> = {},
  ) {
    super(scope, id, "step", options);
    this.kind = kind;
    this.settings = { ...settings };
  }

  /** Checks whether a construct is a step of the given type, as in `Step.is(node, file)`. */
  static is<S, A>(construct: IConstruct, { kind }: Kind<"step", S, A>): construct is Step<S, A> {
    return construct instanceof Step && construct.kind === kind;
  }

  /**
   * A reference that lets later steps read this step's settings and results on the current host. If the step uses
   * `for_each`, use {@link at} instead.
   */
  get attributes(): Reference<Settings & Attributes & CommonAttributes> {
    return reference((scope) => this.#onSameHost(scope));
  }

  /** Returns the step's {@link attributes} for one `for_each` key. */
  at(key: Input<string>): Reference<Settings & Attributes & CommonAttributes> {
    return expr<Settings & Attributes & CommonAttributes>`${this.attributes}[${key}]`;
  }

  /**
   * A value that changes whenever this step modifies the current host. If the step uses `for_each`, a change to any of
   * its instances changes the value.
   */
  get revision(): Expression<string> {
    return reference<string>((scope) => {
      const step = this.#onSameHost(scope);
      if (this.options.for_each === undefined) return `${step}.revision`;
      return `jsonencode({ for key, one in ${step} : key => one.revision })`;
    });
  }

  #onSameHost(scope: IConstruct): string {
    if (scope.node.scopes.includes(this.owner)) return this.addressFrom(scope);
    throw new SynthesisError(
      scope,
      `Cannot reference ${this.node.path} from outside its circuit without specifying a host. Select the host by name, for example: step.instances.web1.revision.`,
    );
  }

  protected get compiledType(): string {
    return `conn3x_${this.kind === "template" ? "file" : this.kind}`;
  }

  toBody(): object {
    return { [this.kind]: this.settings, ...sequenceBody(this, this.options) };
  }
}

/** An action that runs on a host after a step that notifies it has changed that host. */
export class Handler<
  Settings = Record<string, unknown>,
  Attributes = unknown,
> extends StepHandlerOrModuleConstruct<HandlerOptions> {
  readonly role = "handler";
  readonly kind: string;
  /** The handler's settings, such as the name of a service. CDK aspects may modify them before synthesis. */
  readonly settings: Inputs<Settings>;
  /** A reference to all instances of the handler, keyed by host name. */
  readonly instances = reference<Record<string, Attributes & CommonAttributes>>(
    (scope) => this.compiledAddress(scope),
    true,
  );

  constructor(
    scope: Construct,
    id: string,
    { kind, settings }: Definition<"handler", Settings, Attributes>,
    options: HandlerOptions = {},
  ) {
    super(scope, id, "handler", options);
    this.kind = kind;
    this.settings = { ...settings };
  }

  protected get compiledType(): string {
    return `conn3x_${this.kind}_action`;
  }

  toBody(): object {
    const { check = [], verify = [], ...options } = this.options;
    const checks = Object.entries({ check, verify }).flatMap(([type, entries]) =>
      entries.map(({ kind, settings, for_each, only_if_before }: VerifyCheck) => {
        const content = { [kind]: settings, ...(only_if_before !== undefined && { only_if_before }) };
        return for_each === undefined ? { [type]: content } : { dynamic: { [type]: { for_each, content } } };
      }),
    );
    const body = { [this.kind]: this.settings, ...options };
    // An array keeps the order of literal and dynamic blocks.
    return checks.length === 0 ? body : [[body, ...checks]];
  }
}

/**
 * A call to a reusable module of steps, similar to including an Ansible role. The module's steps run at the position of
 * the call.
 */
export class Module<
  Outputs = unknown,
  Source extends string = string,
> extends StepHandlerOrModuleConstruct<ModuleOptions> {
  /** A reference to the module's outputs. */
  readonly outputs = reference<ModuleOutputs<Source, Outputs>>((scope) => this.addressFrom(scope));
  protected readonly compiledType = "module";

  constructor(scope: Construct, id: string, options: ModuleOptions<Source>) {
    const { source } = options;
    super(scope, id, "module", { ...options, source: source.startsWith(".") ? resolve(source) : source });
  }

  /** Returns a handler that the module exposes, for use in the `notify` option of another step or module. */
  handler(name: string): ModuleHandler {
    return reference((scope) => {
      if (scope.node.scopes.includes(this.owner)) return `${this.addressFrom(scope)}.handler.${name}`;
      throw new SynthesisError(
        scope,
        `The handlers of ${this.node.path} can be notified only from its own circuit.`,
      );
    });
  }

  toBody(): object {
    const { source, variables, ...options } = this.options;
    return {
      ...variables,
      source: isAbsolute(source)
        ? `./${pathFromTarget(this, source)}`.replace(/^\.\/(?=\.\.\/)/, "")
        : source,
      ...sequenceBody(this, options),
    };
  }
}

function sequenceBody(member: ConfigBlockConstruct, options: StepAndModuleOptions): object {
  const foreign = options.notify?.find(
    (one) => one instanceof ConfigBlockConstruct && one.owner !== member.owner,
  );
  if (foreign !== undefined)
    throw new SynthesisError(
      member,
      "The notify option accepts only Handler objects from the same circuit. Create a separate handler in each circuit.",
    );
  return Array.isArray(options.for_each)
    ? { ...options, for_each: expr`toset(${options.for_each})` }
    : options;
}
