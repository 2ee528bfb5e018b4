/**
 * @module Expressions as objects.
 */
import { resolve } from "node:path";
import type { IConstruct } from "constructs";
import { isIdentifier } from "../../values/strings.ts";
import type { Expression, Reference } from "./input.ts";
import { expressions, placeholderFor, type Render } from "./placeholder.ts";
import { embeddable, operandOf, requireOperandsBetween, sourceOf } from "./source.ts";
import { pathFromTarget } from "./target.ts";

/** @param isIndexed whether its members must be written `["name"]`, as the instances of a resource must */
export function reference<T>(render: Render, isIndexed = false): Reference<T> {
  let placeholder: string | undefined;
  const asText = () => (placeholder ??= placeholderFor(render));
  const protocols: Record<PropertyKey, unknown> = {
    toString: asText,
    toJSON: asText,
    // Not a promise, for an async function that returns it.
    then: undefined,
    [Symbol.toPrimitive](hint: string) {
      if (hint !== "number") return asText();
      throw new TypeError(
        "Cannot convert an expression to a number because its value is not known during synthesis. Do the calculation in HCL instead, for example: expr`${host.facts.cpus} * 2`.",
      );
    },
    // A token, for the functions and resources of a CDK.
    creationStack: [],
    resolve: ({ scope, suppressBraces }: { scope: IConstruct; suppressBraces?: boolean }) =>
      suppressBraces ? operandOf(self, scope) : `\${${render(scope)}}`,
  };
  const self: object = new Proxy(protocols, {
    get: (own, key) =>
      typeof key === "symbol" || Object.hasOwn(own, key)
        ? own[key]
        : reference(
            (scope) =>
              operandOf(self, scope) + (isIndexed ? `[${sourceOf(key, scope)}]` : accessor(key, scope)),
          ),
  });
  expressions.set(self, render);
  return self as Reference<T>;
}

function accessor(key: string, scope: IConstruct): string {
  if (isIdentifier(key)) return `.${key}`;
  return `[${/^(0|[1-9]\d*)$/.test(key) ? key : sourceOf(key, scope)}]`;
}

/**
 * An expression in HCL, with any of its operators and functions. What is interpolated is a value, never code: strings are quoted
 * for you. Backslashes are HCL's.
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
    requireOperandsBetween(raw, scope);
    return embeddable(String.raw({ raw }, ...values.map((value) => operandOf(value, scope))), scope);
  });
}

/**
 * A file of the project, for settings such as `source`. Engines run in the synthesized directory, where a plain relative path
 * would not find it.
 *
 * @param path absolute, or relative to the working directory of the program
 */
export function localPath(path: string): Expression<string> {
  const absolute = resolve(path);
  return reference<string>((scope) =>
    sourceOf(`${expr`path.module`}/${pathFromTarget(scope, absolute)}`, scope),
  );
}
