/**
 * @module Constructs for standard OpenTofu blocks such as variables and outputs, for programs that do not use CDKTF or
 * CDK Terrain.
 */
import type { Construct, IConstruct } from "constructs";
import { ConfigBlockConstruct, type ConfigBlockConstructProps } from "./block-construct.ts";
import { reference } from "./expression.ts";
import type { Condition } from "./step-handler-module.ts";

export interface BlockProps extends ConfigBlockConstructProps {
  /** The block type, such as `resource` or `terraform`. */
  readonly type: string;
  /**
   * The block's labels. Defaults to the construct's name, or to no labels for types such as `terraform` and `locals`.
   */
  readonly labels?: readonly string[];
  /** The block's body, structured as in OpenTofu's JSON syntax, except that `${…}` in a string is not interpolated. */
  readonly body: object;
}

const unlabelled = ["terraform", "locals", "moved", "removed", "import", "fleet"];

/**
 * An arbitrary top-level block whose body is not type-checked.
 *
 * @example
 * new Block(app, "state", { type: "terraform", body: { backend: { pg: { schema_name: "web" } } } });
 */
export class Block<T = unknown> extends ConfigBlockConstruct {
  readonly #props: BlockProps;
  /**
   * A reference to the block, which evaluates to a variable's value or to the attributes of a resource, data source or
   * module.
   */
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
  /** The variable's type constraint in HCL syntax, such as `map(string)`. */
  readonly type?: string;
  readonly default?: T;
  readonly description?: string;
  readonly sensitive?: boolean;
  readonly ephemeral?: boolean;
  readonly nullable?: boolean;
  readonly validation?: readonly Condition[];
}

/**
 * An input variable. Use variables for secrets, because their values are supplied at plan time and are not written to
 * the synthesized files.
 */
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

/** An output value, which is available through `conn3x output` or to the caller of a module. */
export class Output extends Block<never> {
  constructor(scope: Construct, id: string, body: OutputProps) {
    super(scope, id, { type: "output", body });
  }
}
