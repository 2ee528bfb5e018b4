/**
 * @module What a tree of constructs is synthesized into: the directory of an `App`, or that of a CDK stack.
 */
import { relative, sep } from "node:path";
import type { IConstruct } from "constructs";

/** The tokens of a CDK. */
export interface Tokens {
  isToken(value: unknown): boolean;
  /** @returns what the CDK would write into `cdk.tf.json`: JSON in which each string is a template */
  resolve(token: unknown, scope: IConstruct): unknown;
}

export interface Target {
  readonly root: IConstruct;
  directory(): string;
  readonly tokens?: Tokens;
}

/** A mistake in the definition of constructs. The message starts with the path of the construct. */
export class SynthesisError extends Error {
  override readonly name = "SynthesisError";

  constructor({ node }: IConstruct, message: string) {
    super(node.path === "" ? message : `[${node.path}] ${message}`);
  }
}

const targets = new WeakMap<IConstruct, Target>();

export function addTarget(target: Target): void {
  if (targets.has(target.root))
    throw new SynthesisError(
      target.root,
      "This stack already has a Conn3xProvider. Create only one per stack.",
    );
  targets.set(target.root, target);
}

export function targetOf(construct: IConstruct): Target {
  const root = construct.node.scopes.findLast((scope) => targets.has(scope));
  if (root !== undefined) return targets.get(root)!;
  throw new SynthesisError(
    construct,
    'This construct is not in a scope that Conn3x can synthesize. In a CDK stack, create `new Conn3xProvider(stack, "conn3x")` first. Without a CDK, use the App class from conn3x/constructs.',
  );
}

/** A path as seen from the synthesized directory, so that the output is the same in every checkout. */
export const pathFromTarget = (scope: IConstruct, path: string): string =>
  relative(targetOf(scope).directory(), path).replaceAll(sep, "/");
