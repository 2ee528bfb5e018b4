/** @module Keeps parsed and compiled templates, because a template is usually rendered once for each host. */
import { spend } from "../python/budget.ts";
import { parseTemplate } from "../syntax/parse-template.ts";
import { defaultSyntax } from "../syntax/syntax-options.ts";
import { compileTemplate } from "./compile-template.ts";
import { Engine, type MiniJinjaTemplate } from "./minijinja.ts";
import type { ConstantPool, ParsedTemplate, Variant } from "./program.ts";

export interface CachedTemplate extends ParsedTemplate {
  /** Whether the template has only text and expressions. Such a template does not need MiniJinja. */
  readonly isPlain: boolean;
  compiled?: MiniJinjaTemplate;
  /** Whether an earlier run needed copies of the variables. Later runs then start with copies. */
  needsCopies?: boolean;
}

/** The size at which the cache is emptied, in characters of source. Each template counts 200 more. */
const maxSize = 8_000_000;

export const pool: ConstantPool = { operations: [], texts: [] };
const templates = new Map<string, Map<string, CachedTemplate>>();
let size = 0;
let nextName = 0;

/** Returns the parsed form of a template. */
export function getTemplate(source: string, variant: Variant): CachedTemplate {
  const { origin, syntax, literalBackslashes, inherited, context, seesVariables } = variant;
  const settings = syntax === defaultSyntax ? "" : JSON.stringify(syntax);
  const key = `${literalBackslashes} ${context} ${seesVariables} ${inherited} ${settings} ${origin.line} ${origin.file}`;
  spend(key.length / 4);
  let template = templates.get(source)?.get(key);
  if (template) return template;
  spend(source.length * 8);
  const body = parseTemplate(source, variant);
  template = { body, variant, isPlain: body.every(({ kind }) => kind === "text" || kind === "output") };
  templates.set(source, (templates.get(source) ?? new Map()).set(key, template));
  size += source.length + 200;
  return template;
}

/** Returns the translation of a template to MiniJinja. */
export function getCompiled(template: CachedTemplate): MiniJinjaTemplate {
  template.compiled ??= { name: `t${nextName++}`, source: compileTemplate(template, pool) };
  return template.compiled;
}

/** Empties the cache if it is too large. It must not be called during an evaluation. */
export function trimCache(): void {
  if (size < maxSize) return;
  templates.clear();
  Engine.clear();
  pool.operations.length = pool.texts.length = size = 0;
}
