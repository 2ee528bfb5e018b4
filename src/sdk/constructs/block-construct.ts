/** @module Defines the base class for constructs that are synthesized to one configuration block. */
import { Construct, type IConstruct } from "constructs";
import { recordCallSite } from "./call-site.ts";
import type { Input } from "./input-types.ts";
import { getTarget, SynthesisError } from "./synthesis-target.ts";

export interface ConfigBlockConstructProps {
  /**
   * The block's name in the configuration and the state. Defaults to the IDs in the construct's path, relative to its
   * `Circuit`, app or stack and joined with underscores. Set it explicitly to keep the name stable when you move the
   * construct.
   */
  readonly name?: string;
}

/** The options shared by the `Circuit`, `Step`, `Handler` and `Module` constructs. */
export interface CommonCircuitBlockOptions extends ConfigBlockConstructProps {
  /**
   * The policy checks to suppress for this construct. Each key is an analyzer rule and each value is a justification,
   * as in `{ "security/world-writable": "…" }`.
   */
  allow_findings?: Record<`${string}/${string}`, string>;
  /** The names or IDs of the users who may control the paths that this construct uses. */
  trusted_users?: Input<readonly string[]>;
  /** The names or IDs of the groups whose members are trusted like `trusted_users`. */
  trusted_groups?: Input<readonly string[]>;
}

let creationCounter = 0;

export abstract class ConfigBlockConstruct extends Construct {
  readonly name: string;
  /** The creation sequence number. Steps run in this order, regardless of their position in the construct tree. */
  readonly #position = creationCounter++;
  readonly blockType: string;
  readonly owner: IConstruct;

  /**
   * Creates the construct for a configuration block. The block's name defaults to the construct's path.
   * @param owner the enclosing `Circuit`, app or stack, within which the name must be unique
   */
  protected constructor(
    scope: Construct,
    id: string,
    blockType: string,
    name: string | undefined,
    owner: IConstruct = getTarget(scope).root,
  ) {
    super(scope, id);
    this.blockType = blockType;
    this.owner = owner;
    recordCallSite(this, new.target);
    const path = this.node.scopes.slice(owner.node.scopes.length);
    this.name = name ?? path.map(({ node }) => node.id).join("_");
  }

  /**
   * Returns the block constructs that belong to an app, stack or `Circuit`, in the order in which they were created.
   */
  static ownedBy(owner: IConstruct): readonly ConfigBlockConstruct[] {
    return owner.node
      .findAll()
      .filter(
        (found): found is ConfigBlockConstruct =>
          found instanceof ConfigBlockConstruct && found.owner === owner,
      )
      .sort((a, b) => a.#position - b.#position);
  }

  get labels(): readonly string[] {
    return [this.name];
  }

  /**
   * Returns the block's arguments and nested blocks. It is called during synthesis, after aspects have been applied.
   */
  abstract toBody(): object;

  /**
   * Returns this block's HCL address, such as `var.region`, for use in an expression inside the construct `scope`.
   * @throws SynthesisError if `scope` is in a different app or stack
   */
  addressFrom(scope: IConstruct): string {
    this.requireSameTarget(scope);
    return [this.blockType, ...this.labels].join(".");
  }

  protected requireSameTarget(scope: IConstruct): void {
    if (!scope.node.scopes.includes(getTarget(this).root))
      throw new SynthesisError(
        scope,
        `Cannot reference ${this.node.path} because it is in another stack or app. Pass its values through an output.`,
      );
  }
}

/** An entry in `depends_on`: a Conn3x construct, a CDK resource or module, or an address such as `aws_instance.web`. */
export type Dependency = ConfigBlockConstruct | { readonly fqn: string } | string;
