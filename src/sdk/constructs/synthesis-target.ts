/** @module Tracks synthesis targets. A target is an `App` or a CDK stack together with its output directory. */
import { relative, sep } from "node:path";
import type { IConstruct } from "constructs";
import { findCallSite } from "./call-site.ts";

/** An adapter that detects and resolves CDK tokens, which are placeholders for values that are computed later. */
export interface CdkTokenAdapter {
  isToken(value: unknown): boolean;
  /** Resolves a token to the JSON that the CDK would write to `cdk.tf.json`, in which every string is a template. */
  resolve(token: unknown, scope: IConstruct): unknown;
}

export interface SynthesisTarget {
  readonly root: IConstruct;
  directory(): string;
  readonly tokens?: CdkTokenAdapter;
}

/** An error in the definition of a construct. The message starts with the construct's path and source line. */
export class SynthesisError extends Error {
  override readonly name = "SynthesisError";

  constructor(construct: IConstruct, message: string) {
    const { path } = construct.node;
    const site = findCallSite(construct);
    const prefix = site === undefined ? "" : `${site.file}:${site.line}: `;
    super(path === "" ? message : `${prefix}[${path}] ${message}`);
  }
}

const targets = new WeakMap<IConstruct, SynthesisTarget>();

export function addTarget(target: SynthesisTarget): void {
  if (targets.has(target.root))
    throw new SynthesisError(
      target.root,
      "This stack already has a Conn3xProvider. Create only one per stack.",
    );
  targets.set(target.root, target);
}

export function getTarget(construct: IConstruct): SynthesisTarget {
  const root = construct.node.scopes.findLast((scope) => targets.has(scope));
  if (root !== undefined) return targets.get(root)!;
  throw new SynthesisError(
    construct,
    'This construct is not in a scope that Conn3x can synthesize. In a CDK stack, create `new Conn3xProvider(stack, "conn3x")` first. Without a CDK, use the App class from conn3x/constructs.',
  );
}

/** Returns a path relative to the output directory, so that the synthesized files are identical in every checkout. */
export const pathFromTarget = (scope: IConstruct, path: string): string =>
  relative(getTarget(scope).directory(), path).replaceAll(sep, "/");
