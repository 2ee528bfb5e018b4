import { JinjaError } from "../jinja-error.ts";
import { ExpressionParser } from "./expression-parser.ts";
import {
  capturedName,
  type Expression,
  type MacroDefinition,
  type Statement,
  type Target,
} from "./syntax-tree.ts";
import { type LexerOptions, type Segment, tokenize } from "./tokenize.ts";

/** Python cannot compile much deeper templates either. */
const maxDepth = 40;

/**
 * Parses a template that has no `#jinja2:` header.
 * @throws {JinjaError} for invalid syntax
 */
export function parseTemplate(source: string, options: LexerOptions): Statement[] {
  return new TemplateParser(tokenize(source, options), options.origin.file).parseBody([], 0).body;
}

class TemplateParser {
  private index = 0;
  private depth = 0;
  private readonly segments: readonly Segment[];
  private readonly file: string;

  constructor(segments: readonly Segment[], file: string) {
    this.segments = segments;
    this.file = file;
  }

  /** Parses statements up to a tag that starts with one of `endings`, and returns the parser for the rest of that tag. */
  parseBody(
    endings: readonly string[],
    line: number,
  ): { body: Statement[]; ending?: string; tag?: ExpressionParser } {
    if (++this.depth > maxDepth) this.fail("The statements are nested too deeply.", line);
    const body: Statement[] = [];
    for (let segment = this.segments[this.index++]; segment; segment = this.segments[this.index++]) {
      if (segment.kind === "text") {
        body.push({ kind: "text", text: segment.source, line: segment.line });
        continue;
      }
      const tag = new ExpressionParser(segment.tokens, this.file);
      const keyword = segment.kind === "expression" ? "print" : tag.expectName();
      if (endings.includes(keyword)) {
        this.depth--;
        return { body, ending: keyword, tag };
      }
      body.push(this.parseStatement(keyword, tag, segment.line));
      tag.expectEnd();
    }
    if (endings.length > 0) this.fail(`The statement has no "${endings.at(-1)}" tag.`, line);
    return { body };
  }

  /** Ends the opening tag, and parses the body up to one of `endings`. */
  private parseSection(opening: ExpressionParser, endings: readonly string[], line: number) {
    opening.accept(":");
    opening.expectEnd();
    const { body, ending, tag } = this.parseBody(endings, line);
    return { body, ending, tag: tag! };
  }

  private parseUntil(opening: ExpressionParser, ending: string, line: number, name?: string): Statement[] {
    const { body, tag } = this.parseSection(opening, [ending], line);
    if (name) tag.accept(name);
    tag.expectEnd();
    return body;
  }

  private parseStatement(keyword: string, tag: ExpressionParser, line: number): Statement {
    switch (keyword) {
      case "print":
        return { kind: "output", expression: tag.parseTuple(), line };
      case "if":
        return this.parseIf(tag, line);
      case "for":
        return this.parseFor(tag, line);
      case "set": {
        const target = parseTarget(tag);
        const attribute = typeof target === "string" && tag.accept(".") ? tag.expectName() : undefined;
        if (tag.accept("="))
          return { kind: "set", target, attribute, value: tag.parseTuple(), body: undefined, line };
        const value = parseFilters(tag, { kind: "name", name: capturedName, line });
        return { kind: "set", target, attribute, value, body: this.parseUntil(tag, "endset", line), line };
      }
      case "filter": {
        const value = parseFilters(tag, tag.parseFilter({ kind: "name", name: capturedName, line }));
        return { kind: "filter", value, body: this.parseUntil(tag, "endfilter", line), line };
      }
      case "with": {
        const assignments: { target: Target; value: Expression }[] = [];
        while (tag.token.type !== "end") {
          if (assignments.length > 0) tag.expect(",");
          const target = parseTarget(tag);
          tag.expect("=");
          assignments.push({ target, value: tag.parseExpression() });
        }
        return { kind: "with", assignments, body: this.parseUntil(tag, "endwith", line), line };
      }
      case "macro": {
        const name = tag.expectVariable();
        const parameters = parseParameters(tag);
        return { kind: "macro", name, parameters, body: this.parseUntil(tag, "endmacro", line), line };
      }
      case "call": {
        const parameters = tag.isAt("(") ? parseParameters(tag) : [];
        const call = tag.parseExpression();
        if (call.kind !== "call") this.fail('A "call" tag must call a macro.', line);
        return { kind: "call", call, parameters, body: this.parseUntil(tag, "endcall", line), line };
      }
      case "block": {
        const name = tag.expectName();
        const isScoped = tag.accept("scoped");
        return { kind: "block", name, isScoped, body: this.parseUntil(tag, "endblock", line, name), line };
      }
      case "extends":
        return { kind: "extends", template: tag.parseExpression(), line };
      case "include": {
        const template = tag.parseExpression();
        const ignoreMissing = tag.accept("ignore", "missing");
        return { kind: "include", template, ignoreMissing, withContext: parseContext(tag) ?? true, line };
      }
      case "import": {
        const template = tag.parseExpression();
        tag.expect("as");
        const bindings = [{ name: undefined, alias: tag.expectVariable() }];
        return { kind: "import", template, bindings, withContext: parseContext(tag) ?? false, line };
      }
      case "from":
        return parseFrom(tag, line);
    }
    const isKnown = /^(end[a-z]{2,10}|else|elif|do|break|continue|autoescape|trans|debug)$/.test(keyword);
    return this.fail(`The tag ${isKnown ? `"${keyword}" ` : ""}is unsupported or in the wrong place.`, line);
  }

  private parseIf(opening: ExpressionParser, line: number): Statement {
    const branches: { condition: Expression; body: Statement[] }[] = [];
    for (let current = opening; ;) {
      const condition = current.parseTuple(false);
      const { body, ending, tag } = this.parseSection(current, ["elif", "else", "endif"], line);
      branches.push({ condition, body });
      current = tag;
      if (ending === "elif") continue;
      const otherwise = ending === "else" ? this.parseUntil(tag, "endif", line) : [];
      tag.expectEnd();
      return { kind: "if", branches, otherwise, line };
    }
  }

  private parseFor(opening: ExpressionParser, line: number): Statement {
    const target = parseTarget(opening);
    opening.expect("in");
    const items = opening.parseTuple(false);
    const condition = opening.accept("if") ? opening.parseExpression() : undefined;
    const isRecursive = opening.accept("recursive");
    const { body, ending, tag } = this.parseSection(opening, ["else", "endfor"], line);
    const otherwise = ending === "else" ? this.parseUntil(tag, "endfor", line) : [];
    tag.expectEnd();
    return { kind: "for", target, items, condition, isRecursive, body, otherwise, line };
  }

  private fail(reason: string, line: number): never {
    throw new JinjaError("syntax", reason, { file: this.file, line });
  }
}

function parseTarget(tag: ExpressionParser, depth = 0): Target {
  const parseItem = (): Target => {
    if (depth > maxDepth || !tag.accept("(")) return tag.expectVariable();
    const inner = parseTarget(tag, depth + 1);
    tag.expect(")");
    return inner;
  };
  const items = [parseItem()];
  if (!tag.isAt(",")) return items[0]!;
  while (tag.accept(",") && !tag.isAt(")")) items.push(parseItem());
  return items;
}

function parseFilters(tag: ExpressionParser, operand: Expression): Expression {
  return tag.accept("|") ? parseFilters(tag, tag.parseFilter(operand)) : operand;
}

function parseParameters(tag: ExpressionParser): MacroDefinition["parameters"] {
  tag.expect("(");
  let hasDefault = false;
  return tag.parseItems(")", () => {
    const name = tag.expectVariable();
    if (hasDefault) tag.expect("=");
    else hasDefault = tag.accept("=");
    return { name, fallback: hasDefault ? tag.parseExpression() : undefined };
  });
}

function parseContext(tag: ExpressionParser): boolean | undefined {
  if (tag.accept("with", "context")) return true;
  return tag.accept("without", "context") ? false : undefined;
}

function parseFrom(tag: ExpressionParser, line: number): Statement {
  const template = tag.parseExpression();
  tag.expect("import");
  const bindings: { name: string; alias: string }[] = [];
  do {
    if (tag.isAt("with", "context") || tag.isAt("without", "context")) break;
    if (tag.token.text.startsWith("_")) tag.fail("a name without a leading underscore");
    const name = tag.expectVariable();
    bindings.push({ name, alias: tag.accept("as") ? tag.expectVariable() : name });
  } while (tag.accept(","));
  return { kind: "import", template, bindings, withContext: parseContext(tag) ?? false, line };
}
