/** @module Represents HCL expressions as JavaScript objects. */
import { resolve } from "node:path";
import type { IConstruct } from "constructs";
import { isIdentifier } from "../../values/lexical-rules.ts";
import { createPlaceholder, type ExpressionRenderer, expressions } from "./expression-placeholder.ts";
import type { Expression, Reference } from "./input-types.ts";
import { pathFromTarget } from "./synthesis-target.ts";
import {
  checkInterpolationPositions,
  normalizeForEmbedding,
  toHclOperand,
  toHclSource,
} from "./to-hcl-expression.ts";

/**
 * Creates a proxy that represents an HCL expression. Reading a property of the proxy returns a reference to that
 * attribute.
 *
 * @param isIndexed whether properties are rendered as `["name"]`, which HCL requires for resource instances
 */
export function reference<T>(render: ExpressionRenderer, isIndexed = false): Reference<T> {
  let placeholder: string | undefined;
  const asText = () => (placeholder ??= createPlaceholder(render));
  const protocols: Record<PropertyKey, unknown> = {
    toString: asText,
    toJSON: asText,
    // Hide `then`, or JavaScript would mistake this proxy for a promise when an async function returns it.
    then: undefined,
    [Symbol.toPrimitive](hint: string) {
      if (hint !== "number") return asText();
      throw new TypeError(
        "Cannot convert an expression to a number because its value is not known during synthesis. Do the calculation in HCL instead, for example: expr`${host.facts.cpus} * 2`.",
      );
    },
    // These two members implement `IResolvable`, so that CDK functions and resources accept the reference as a token.
    creationStack: [],
    resolve: ({ scope, suppressBraces }: { scope: IConstruct; suppressBraces?: boolean }) =>
      suppressBraces ? toHclOperand(self, scope) : `\${${render(scope)}}`,
  };
  const self: object = new Proxy(protocols, {
    get: (own, key) =>
      typeof key === "symbol" || Object.hasOwn(own, key)
        ? own[key]
        : reference(
            (scope) =>
              toHclOperand(self, scope) +
              (isIndexed ? `[${toHclSource(key, scope)}]` : renderAccessor(key, scope)),
          ),
  });
  expressions.set(self, render);
  return self as Reference<T>;
}

function renderAccessor(key: string, scope: IConstruct): string {
  if (isIdentifier(key)) return `.${key}`;
  return `[${/^(0|[1-9]\d*)$/.test(key) ? key : toHclSource(key, scope)}]`;
}

/**
 * Creates an HCL expression from a tagged template, which can use any HCL operator or function. Interpolated values are
 * always treated as data, so strings are quoted automatically. Backslash escapes follow HCL's rules.
 *
 * @example
 * expr<boolean>`contains(${host.groups}, ${group}) && ${host.facts.cpus} > 2`
 */
export function expr<T = unknown>(
  source: { readonly raw: readonly string[] },
  ...values: readonly unknown[]
): Reference<NoInfer<T>> {
  const raw = source.raw.map((part) =>
    part.replace(/\\(\\|`|\$)/g, (all, one) => (one === "\\" ? all : one)),
  );
  return reference<T>((scope) => {
    checkInterpolationPositions(raw, scope);
    return normalizeForEmbedding(
      String.raw({ raw }, ...values.map((value) => toHclOperand(value, scope))),
      scope,
    );
  });
}

/**
 * Returns an expression for the path of a local file, for use in settings such as `source`. A plain relative path would
 * not work, because plan and apply run in the synthesized output directory.
 * @param path an absolute path, or a path relative to the program's working directory
 */
export function localPath(path: string): Expression<string> {
  const absolute = resolve(path);
  return reference<string>((scope) =>
    toHclSource(`${expr`path.module`}/${pathFromTarget(scope, absolute)}`, scope),
  );
}
