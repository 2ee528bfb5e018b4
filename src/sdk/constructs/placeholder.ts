/**
 * @module Placeholders stand for expressions inside JavaScript strings until synthesis. They contain a random part, so that no
 * text read from a file or a server can pass for one.
 */
import { randomBytes } from "node:crypto";
import type { IConstruct } from "constructs";

/** Returns the HCL of an expression, which depends on the construct that uses it. */
export type Render = (scope: IConstruct) => string;

const prefix = `conn3x_${randomBytes(8).readBigUInt64BE()}_`;
const renderers = new Map<string, Render>();

export const placeholderPattern = new RegExp(`<${prefix}\\d+>`, "g");

export function placeholderFor(render: Render): string {
  const placeholder = `<${prefix}${renderers.size}>`;
  renderers.set(placeholder, render);
  return placeholder;
}

export const rendererOf = (placeholder: string): Render | undefined => renderers.get(placeholder);

/** Also finds what string functions such as `toUpperCase` or `encodeURI` have made of one. */
export const hasPlaceholder = (text: string): boolean => text.toLowerCase().includes(prefix);

/** The objects that are expressions. */
export const expressions = new WeakMap<object, Render>();
