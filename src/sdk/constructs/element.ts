/**
 * @module A construct that becomes one block of the configuration.
 */
import { Construct, type IConstruct } from "constructs";
import { SynthesisError, targetOf } from "./target.ts";

export interface ElementProps {
  /**
   * Its name in the configuration and the state. Default: its id, after those of the constructs between it and its circuit
   * (or app, or stack), joined by underscores. Set it to keep the name when you move the construct.
   */
  readonly name?: string;
}

/** What circuits and all their members have. */
export interface CommonOptions extends ElementProps {
  /** Rules of analyzers that it may break, each with the reason: `{ "security/world-writable": "…" }`. */
  allow_findings?: Record<`${string}/${string}`, string>;
}

let created = 0;

export abstract class Element extends Construct {
  readonly name: string;
  /** Steps run in the order of their creation, wherever they are in the tree. */
  readonly #position = created++;

  /** @param owner the construct within which its name is unique */
  protected constructor(
    scope: Construct,
    id: string,
    readonly blockType: string,
    name: string | undefined,
    readonly owner: IConstruct = targetOf(scope).root,
  ) {
    super(scope, id);
    const path = this.node.scopes.slice(owner.node.scopes.length);
    this.name = name ?? path.map(({ node }) => node.id).join("_");
  }

  /** The elements of an app, a stack or a circuit, in the order of their creation. */
  static ownedBy(owner: IConstruct): readonly Element[] {
    return owner.node
      .findAll()
      .filter((found): found is Element => found instanceof Element && found.owner === owner)
      .sort((a, b) => a.#position - b.#position);
  }

  get labels(): readonly string[] {
    return [this.name];
  }

  /** The arguments and nested blocks. Called at synthesis, after aspects. */
  abstract toBody(): object;

  /** How `scope` refers to it in HCL. @throws SynthesisError where it cannot */
  addressFrom(scope: IConstruct): string {
    this.requireSameTarget(scope);
    return [this.blockType, ...this.labels].join(".");
  }

  protected requireSameTarget(scope: IConstruct): void {
    if (!scope.node.scopes.includes(targetOf(this).root))
      throw new SynthesisError(
        scope,
        `Cannot reference ${this.node.path} because it is in another stack or app. Pass its values through an output.`,
      );
  }
}

/** Something to wait for: a construct of Conn3x, a resource or module of a CDK, or an address such as `aws_instance.web`. */
export type Dependency = Element | { readonly fqn: string } | string;
