/**
 * @module The members of a circuit: steps, handlers and modules. Options have the names and meanings of docs/reference/language.md.
 */
import { isAbsolute, resolve } from "node:path";
import type { Construct, IConstruct } from "constructs";
import { resourceName } from "../../compiler/index.ts";
import { type CommonOptions, type Dependency, Element } from "./element.ts";
import { expr, reference } from "./expression.ts";
import type { Expression, Input, Inputs, Reference } from "./input.ts";
import type { Definition, Kind } from "./kind.ts";
import type { CommonAttributes, Drift, Ssh } from "./kinds.generated.ts";
import type { CallOf, KnownSource, OutputsOf } from "./ready-made.ts";
import { pathFromTarget, SynthesisError } from "./target.ts";

export interface HandlerOptions extends CommonOptions {
  /** Login settings that differ from the circuit's. */
  ssh?: Input<Ssh>;
}

interface SequenceOptions extends CommonOptions {
  /** An instance for each key of a map, or each string of an array; see `each`. */
  for_each?: Input<Record<string, unknown> | readonly string[]>;
  /** Where it is false, nothing is read or changed. */
  when?: Input<boolean>;
  /** Run on one host only. */
  run_once?: boolean;
  /** Handlers to run on the hosts where this changes something. */
  notify?: readonly AnyHandler[];
  /** Further dependencies. A handler named here runs right before this. */
  depends_on?: readonly Dependency[];
  /** For `-tags` and `-skip-tags`. */
  tags?: readonly string[];
}

type AnyHandler = Element & { readonly role: "handler" };

export interface Condition {
  condition: Input<boolean>;
  error_message: Input<string>;
}

export interface StepOptions<Settings = Record<string, unknown>> extends SequenceOptions, HandlerOptions {
  /** Another host to run on: a name in the circuit, or a login. */
  run_on?: Input<string | (Ssh & { address: string })>;
  /** What removing the step does. Default: objects that Conn3x created are deleted, others stay. */
  on_remove?: Input<"delete" | "keep">;
  /** `ignore` lists the settings that somebody else owns. */
  drift?: Inputs<Pick<Drift, "mode">> & {
    ignore?: readonly `${keyof Settings & string}${"" | `${"." | "["}${string}`}`[];
  };
  /** `attempts` includes the first (default 3); `interval` is a duration (default `"5s"`). */
  retries?: Inputs<{ attempts?: number; interval?: string }>;
  /** Later steps go on when this one fails. */
  ignore_errors?: boolean;
  /** OpenTofu's `lifecycle` block, with the same settings. */
  lifecycle?: {
    create_before_destroy?: boolean;
    prevent_destroy?: boolean;
    ignore_changes?: readonly string[] | "all";
    replace_triggered_by?: readonly (Dependency | Expression)[];
    precondition?: readonly Condition[];
    postcondition?: readonly Condition[];
  };
}

export type ModuleOptions<Source extends string = string> = CallOptions<Source> & CallOf<NoInfer<Source>>;

interface CallOptions<Source extends string> extends SequenceOptions {
  /** A directory (absolute, or `./` and `../` from the program's working directory), or any other source of the language. */
  source: KnownSource<Source>;
  version?: string;
  /** Which circuit runs, where the module has several. */
  circuit?: string;
}

abstract class Member<Options extends CommonOptions> extends Element {
  declare readonly owner: Element;
  /** Aspects may change them. */
  readonly options: Omit<Options, "name">;

  protected constructor(scope: Construct, id: string, type: string, { name, ...options }: Options) {
    const circuit = scope.node.scopes.findLast(
      (one) => one instanceof Element && one.blockType === "circuit",
    );
    if (circuit === undefined)
      throw new SynthesisError(
        scope,
        `The ${type} "${id}" must be created inside a Circuit, either directly or in a nested construct.`,
      );
    super(scope, id, type, name, circuit);
    this.options = options;
  }

  /** The type of what it compiles to. */
  protected abstract get compiledType(): string;

  protected compiledAddress(scope: IConstruct): string {
    this.requireSameTarget(scope);
    return `${this.compiledType}.${resourceName(this.owner.name, this.name)}`;
  }

  override addressFrom(scope: IConstruct): string {
    return scope.node.scopes.includes(this.owner) ? super.addressFrom(scope) : this.compiledAddress(scope);
  }
}

/** An object on each host of a circuit. */
export class Step<Settings = Record<string, unknown>, Attributes = unknown> extends Member<StepOptions> {
  readonly kind: string;
  /** Aspects may change them. */
  readonly settings: Inputs<Settings>;
  /** All instances by `HOST`, or by `HOST/KEY` with `for_each`: for outputs, other circuits and other resources. */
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

  /** Whether a construct is a step of that kind: `Step.is(node, file)`. */
  static is<S, A>(construct: IConstruct, { kind }: Kind<"step", S, A>): construct is Step<S, A> {
    return construct instanceof Step && construct.kind === kind;
  }

  /** Its settings and results on the same host, for later steps of the circuit. With `for_each`, use {@link at}. */
  get attributes(): Reference<Settings & Attributes & CommonAttributes> {
    return reference((scope) => this.#onSameHost(scope));
  }

  /** The {@link attributes} for one key of its `for_each`. */
  at(key: Input<string>): Reference<Settings & Attributes & CommonAttributes> {
    return expr<Settings & Attributes & CommonAttributes>`${this.attributes}[${key}]`;
  }

  /** New whenever an apply changes something for this step on the same host, for any key of its `for_each`. */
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
      `Cannot reference ${this.node.path} from outside its circuit without a host. Select an instance, for example: step.instances.web1.revision.`,
    );
  }

  protected get compiledType(): string {
    return `conn3x_${this.kind === "template" ? "file" : this.kind}`;
  }

  toBody(): object {
    return { [this.kind]: this.settings, ...sequenceBody(this, this.options) };
  }
}

/** An action that runs on the hosts where a step that notifies it has changed something. */
export class Handler<
  Settings = Record<string, unknown>,
  Attributes = unknown,
> extends Member<HandlerOptions> {
  readonly role = "handler";
  readonly kind: string;
  /** Aspects may change them. */
  readonly settings: Inputs<Settings>;
  /** All instances by host name. */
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
    return { [this.kind]: this.settings, ...this.options };
  }
}

/** The steps and handlers of a circuit without hosts, at this position among the steps. */
export class Module<Outputs = unknown, Source extends string = string> extends Member<ModuleOptions> {
  readonly outputs = reference<OutputsOf<Source, Outputs>>((scope) => this.addressFrom(scope));
  protected readonly compiledType = "module";

  constructor(scope: Construct, id: string, options: ModuleOptions<Source>) {
    const { source } = options;
    super(scope, id, "module", { ...options, source: source.startsWith(".") ? resolve(source) : source });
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

function sequenceBody(member: Element, options: SequenceOptions): object {
  const foreign = options.notify?.find(({ owner }) => owner !== member.owner);
  if (foreign !== undefined)
    throw new SynthesisError(
      member,
      "The notify option accepts only Handler objects from the same circuit. Create a separate handler in each circuit.",
    );
  return Array.isArray(options.for_each)
    ? { ...options, for_each: expr`toset(${options.for_each})` }
    : options;
}
