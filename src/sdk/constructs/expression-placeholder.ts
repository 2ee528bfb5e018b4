/**
 * @module Creates placeholders, which stand in for HCL expressions inside JavaScript strings until the configuration is
 * generated. Each placeholder includes a random number, so untrusted text cannot forge it.
 */
import { randomBytes } from "node:crypto";
import type { IConstruct } from "constructs";

/**
 * A function that renders an expression as HCL. `scope` is the construct in which the expression is used, and
 * determines how references are written.
 */
export type ExpressionRenderer = (scope: IConstruct) => string;

const prefix = `conn3x_${randomBytes(8).readBigUInt64BE()}_`;
const renderers = new Map<string, ExpressionRenderer>();

export const placeholderPattern = new RegExp(`<${prefix}\\d+>`, "g");

export function createPlaceholder(render: ExpressionRenderer): string {
  const placeholder = `<${prefix}${renderers.size}>`;
  renderers.set(placeholder, render);
  return placeholder;
}

export const getRenderer = (placeholder: string): ExpressionRenderer | undefined =>
  renderers.get(placeholder);

/**
 * Checks whether a string contains a placeholder, even one that a function such as `toUpperCase` or `encodeURI` has
 * modified.
 */
export const hasPlaceholder = (text: string): boolean => text.toLowerCase().includes(prefix);

/** Maps each expression object to the function that renders it as HCL. */
export const expressions = new WeakMap<object, ExpressionRenderer>();
