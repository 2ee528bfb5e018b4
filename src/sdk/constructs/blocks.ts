/**
 * @module OpenTofu's own blocks, for programs that have no CDK to declare them with.
 */
import type { Construct, IConstruct } from "constructs";
import { Element, type ElementProps } from "./element.ts";
import { reference } from "./expression.ts";
import type { Condition } from "./members.ts";

export interface BlockProps extends ElementProps {
  readonly type: string;
  /** Default: its name; none for types that have no label, such as `terraform` and `locals`. */
  readonly labels?: readonly string[];
  /** In the structure of OpenTofu's JSON syntax, but strings are literal. */
  readonly body: object;
}

const unlabelled = ["terraform", "locals", "moved", "removed", "import"];

/**
 * Any top-level block, without types.
 *
 * @example
 * new Block(app, "state", { type: "terraform", body: { backend: { pg: { schema_name: "web" } } } });
 */
export class Block<T = unknown> extends Element {
  readonly #props: BlockProps;
  /** The value of a variable, or the attributes of a resource, data source or module. */
  readonly value = reference<T>((scope) => this.addressFrom(scope));

  constructor(scope: Construct, id: string, props: BlockProps) {
    super(scope, id, props.type, props.name);
    this.#props = props;
  }

  override get labels(): readonly string[] {
    return this.#props.labels ?? (unlabelled.includes(this.blockType) ? [] : [this.name]);
  }

  override addressFrom(scope: IConstruct): string {
    return super
      .addressFrom(scope)
      .replace(/^resource\./, "")
      .replace(/^variable\./, "var.")
      .replace(/^locals$/, "local");
  }

  toBody(): object {
    return this.#props.body;
  }
}

export interface VariableProps<T> {
  /** A type constraint in HCL: `map(string)`. */
  readonly type?: string;
  readonly default?: T;
  readonly description?: string;
  readonly sensitive?: boolean;
  readonly ephemeral?: boolean;
  readonly nullable?: boolean;
  readonly validation?: readonly Condition[];
}

/** A value that is given at plan time, and so is in no synthesized file: the way to pass secrets. */
export class Variable<T = unknown> extends Block<T> {
  constructor(scope: Construct, id: string, body: VariableProps<T> = {}) {
    super(scope, id, { type: "variable", body });
  }
}

export interface OutputProps {
  readonly value: unknown;
  readonly description?: string;
  readonly sensitive?: boolean;
}

/** A value for `conn3x output`, or for the caller of a module. */
export class Output extends Block<never> {
  constructor(scope: Construct, id: string, body: OutputProps) {
    super(scope, id, { type: "output", body });
  }
}
