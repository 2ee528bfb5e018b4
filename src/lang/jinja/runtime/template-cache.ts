/** @module Keeps parsed templates, because a template is usually rendered once for each host. */
import { JinjaError } from "../jinja-error.ts";
import { spend } from "../python/budget.ts";
import { parseTemplate } from "../syntax/parse-template.ts";
import { defaultSyntax } from "../syntax/syntax-options.ts";
import type { Statement } from "../syntax/syntax-tree.ts";
import type { LexerOptions } from "../syntax/tokenize.ts";
import { flattenStatements } from "../syntax/traversal.ts";

/** The statements of a template or of one of its blocks. */
export interface Section {
  readonly file: string;
  readonly body: readonly Statement[];
}

export interface Template extends Section {
  readonly blocks: ReadonlyMap<string, Section>;
  /** Whether an earlier run needed copies of the variables. Later runs then start with copies. */
  needsCopies: boolean;
}

/** The size at which the cache is emptied, in characters of source. Each template counts 200 more. */
const maxSize = 8_000_000;

const templates = new Map<string, Map<string, Template>>();
let size = 0;

/**
 * Returns the parsed form of a template.
 * @throws {JinjaError} for invalid syntax
 */
export function getTemplate(source: string, options: LexerOptions): Template {
  const { origin, syntax, literalBackslashes } = options;
  const settings = syntax === defaultSyntax ? "" : JSON.stringify(syntax);
  const key = `${literalBackslashes} ${settings} ${origin.line} ${origin.file}`;
  spend(key.length / 4);
  let template = templates.get(source)?.get(key);
  if (template) return template;
  spend(source.length * 8);
  const section = { file: origin.file, body: parseTemplate(source, options) };
  template = { ...section, blocks: collectBlocks(section), needsCopies: false };
  if (size >= maxSize) {
    templates.clear();
    size = 0;
  }
  templates.getOrInsertComputed(source, () => new Map()).set(key, template);
  size += source.length + 200;
  return template;
}

function collectBlocks({ file, body }: Section): Map<string, Section> {
  const blocks = new Map<string, Section>();
  for (const node of flattenStatements(body)) {
    if (node.kind !== "block") continue;
    if (blocks.has(node.name))
      throw new JinjaError("syntax", "Another block has the same name.", { file, line: node.line });
    blocks.set(node.name, { file, body: node.body });
  }
  return blocks;
}
