import { JinjaError } from "../jinja-error.ts";
import type { ArgumentList, BinaryOperator, ComparisonOperator, Expression } from "./syntax-tree.ts";
import type { Token } from "./tokenize.ts";

const constants = new Map([
  ...["true", "True"].map((name) => [name, true] as const),
  ...["false", "False"].map((name) => [name, false] as const),
  ...["none", "None"].map((name) => [name, null] as const),
]);

/** The arithmetic operators by increasing precedence. In Jinja2, all of them associate to the left. */
const arithmetic: readonly (readonly BinaryOperator[])[] = [["+", "-"], ["~"], ["*", "/", "//", "%"], ["**"]];

/** Limits the height of a tree, so that recursive functions cannot overflow the stack. A bracket counts five times. */
const maxDepth = 500;

/** Parses the tokens of one tag with the grammar of Jinja2. */
export class ExpressionParser {
  private index = 0;
  private depth = 0;
  private readonly tokens: readonly Token[];
  private readonly file: string;

  constructor(tokens: readonly Token[], file: string) {
    this.tokens = tokens;
    this.file = file;
  }

  get token(): Token {
    return this.tokens[this.index]!;
  }

  /** Returns whether the next tokens are these names or operators. */
  isAt(...texts: string[]): boolean {
    return texts.every((text, offset) => {
      const token = this.tokens[this.index + offset];
      return token?.text === text && token.type !== "string";
    });
  }

  /** Consumes the next tokens if they are these names or operators. */
  accept(...texts: string[]): boolean {
    const isPresent = this.isAt(...texts);
    if (isPresent) this.index += texts.length;
    return isPresent;
  }

  expect(text: string): void {
    if (!this.accept(text)) this.fail(`"${text}"`);
  }

  expectEnd(): void {
    if (this.token.type !== "end") this.fail("the end of the tag");
  }

  expectName(): string {
    if (this.token.type !== "name") this.fail("a name");
    return this.tokens[this.index++]!.text;
  }

  /** Consumes a name that can be assigned. */
  expectVariable(): string {
    if (constants.has(this.token.text)) this.fail("a variable name");
    return this.expectName();
  }

  /** Throws a syntax error. It quotes only operators, because the template may be a decrypted secret. */
  fail(expected: string): never {
    const { type, text, line } = this.token;
    const others = { end: "the end of the tag", integer: "a number", float: "a number", name: "a name" };
    const found = type === "operator" ? `"${text}"` : type === "string" ? "a string" : others[type];
    throw new JinjaError("syntax", `Expected ${expected}, but found ${found}.`, { file: this.file, line });
  }

  /** Parses items that are separated by commas, and the closing bracket. */
  parseItems<T>(closing: string, parseItem: () => T): T[] {
    const items: T[] = [];
    while (!this.accept(closing)) {
      items.push(this.nest(parseItem));
      if (!this.isAt(closing) && !this.accept(",")) this.fail(`"," or "${closing}"`);
    }
    return items;
  }

  /** Parses an expression, or several with commas as a tuple. */
  parseTuple(withConditional = true): Expression {
    const { line } = this.token;
    const parseItem = () => this.nest(() => (withConditional ? this.parseExpression() : this.parseOr()));
    const items = [parseItem()];
    if (!this.isAt(",")) return items[0]!;
    while (this.accept(",") && this.token.type !== "end" && !this.isAt(")")) items.push(parseItem());
    return { kind: "tuple", items, line };
  }

  parseExpression(): Expression {
    return this.nest(() => {
      let node = this.parseOr();
      while (this.acceptOperator(["if"])) {
        const condition = this.parseOr();
        const otherwise = this.accept("else") ? this.parseExpression() : undefined;
        node = { kind: "conditional", condition, then: node, otherwise, line: node.line };
      }
      return node;
    });
  }

  /** Parses the name and the arguments of a filter. */
  parseFilter(operand: Expression): Expression {
    const { line } = this.token;
    this.deepen(1);
    const name = this.parseDottedName();
    const list = this.accept("(") ? this.parseArguments() : { args: [], keywords: [] };
    return { kind: "filter", name, operand, ...list, line };
  }

  private nest<T>(parse: () => T): T {
    const { depth } = this;
    this.deepen(2.5);
    const result = parse();
    this.depth = depth;
    return result;
  }

  private deepen(amount: number): void {
    this.depth += amount;
    if (this.depth <= maxDepth) return;
    const reason = "The expression is nested too deeply. Split it into several variables.";
    throw new JinjaError("limit", reason, { file: this.file, line: this.token.line });
  }

  private acceptOperator<T extends string>(operators: readonly T[]): T | undefined {
    const found = operators.find((operator) => this.accept(operator));
    if (found) this.deepen(1);
    return found;
  }

  private parseChain(operators: readonly BinaryOperator[], parseOperand: () => Expression): Expression {
    let left = parseOperand();
    for (let operator = this.acceptOperator(operators); operator; operator = this.acceptOperator(operators))
      left = { kind: "binary", operator, left, right: parseOperand(), line: left.line };
    return left;
  }

  private parseOr(): Expression {
    return this.parseChain(["or"], () => this.parseChain(["and"], () => this.parseNot()));
  }

  private parseNot(): Expression {
    const { line } = this.token;
    if (this.acceptOperator(["not"]))
      return { kind: "unary", operator: "not", operand: this.parseNot(), line };
    const left = this.parseArithmetic(0);
    const comparisons: { operator: ComparisonOperator; right: Expression }[] = [];
    for (;;) {
      const operator = this.accept("not", "in")
        ? "not in"
        : this.acceptOperator(["==", "!=", "<", "<=", ">", ">=", "in"]);
      if (!operator) return comparisons.length > 0 ? { kind: "compare", left, comparisons, line } : left;
      comparisons.push({ operator, right: this.parseArithmetic(0) });
    }
  }

  private parseArithmetic(level: number): Expression {
    const operators = arithmetic[level];
    if (operators) return this.parseChain(operators, () => this.parseArithmetic(level + 1));
    for (let node = this.parseUnary(); ;) {
      if (this.accept("|")) node = this.parseFilter(node);
      else if (this.acceptOperator(["is"])) node = this.parseTest(node);
      else if (this.acceptOperator(["("]))
        node = { kind: "call", callee: node, ...this.parseArguments(), line: node.line };
      else return node;
    }
  }

  private parseUnary(): Expression {
    const { line } = this.token;
    const operator = this.acceptOperator(["-", "+"]);
    return this.parsePostfix(
      operator ? { kind: "unary", operator, operand: this.parseUnary(), line } : this.parsePrimary(),
    );
  }

  private parseTest(operand: Expression): Expression {
    const { line } = this.token;
    const isNegated = this.accept("not");
    const name = this.parseDottedName();
    let list: ArgumentList = { args: [], keywords: [] };
    const { type } = this.token;
    const startsValue = type === "operator" ? this.isAt("[") || this.isAt("{") : type !== "end";
    if (this.accept("(")) list = this.parseArguments();
    else if (startsValue && !["else", "or", "and"].some((word) => this.isAt(word)))
      list = { args: [this.parsePostfix(this.parsePrimary())], keywords: [] };
    const test: Expression = { kind: "test", name, operand, ...list, line };
    return isNegated ? { kind: "unary", operator: "not", operand: test, line } : test;
  }

  private parseDottedName(): string {
    let name = this.expectName();
    while (this.accept(".")) name += `.${this.expectName()}`;
    return name;
  }

  private parsePrimary(): Expression {
    const { type, text, line } = this.token;
    if (this.accept("(", ")")) return { kind: "tuple", items: [], line };
    if (this.accept("(")) {
      const node = this.parseTuple();
      this.expect(")");
      return node;
    }
    if (this.accept("["))
      return { kind: "list", items: this.parseItems("]", () => this.parseExpression()), line };
    if (this.accept("{"))
      return { kind: "dict", entries: this.parseItems("}", () => this.parseEntry()), line };
    if (type === "operator" || type === "end") this.fail("an expression");
    if (type === "integer" && text.length > 4300) this.fail("at most 4,300 digits");
    this.index++;
    if (type === "name") {
      const value = constants.get(text);
      return value === undefined ? { kind: "name", name: text, line } : { kind: "literal", value, line };
    }
    if (type !== "string") {
      const number = text.replaceAll("_", "");
      return { kind: "literal", value: type === "float" ? Number(number) : BigInt(number), line };
    }
    let value = text;
    while (this.token.type === "string") value += this.tokens[this.index++]!.text;
    return { kind: "literal", value, line };
  }

  private parseEntry(): { key: Expression; value: Expression } {
    const key = this.parseExpression();
    this.expect(":");
    return { key, value: this.parseExpression() };
  }

  private parsePostfix(primary: Expression): Expression {
    for (let object = primary; ;) {
      const { line } = this.token;
      const operator = this.acceptOperator([".", "[", "("]);
      if (!operator) return object;
      if (operator === "(") object = { kind: "call", callee: object, ...this.parseArguments(), line };
      else if (operator === "[") object = this.parseSubscript(object, line);
      else if (this.token.type === "integer")
        object = { kind: "index", object, index: this.parsePrimary(), line };
      else object = { kind: "attribute", object, name: this.expectName(), line };
    }
  }

  private parseSubscript(object: Expression, line: number): Expression {
    const parseBound = () => (this.isAt(":") || this.isAt("]") ? undefined : this.parseExpression());
    const start = this.isAt(":") ? undefined : this.parseExpression();
    if (start && this.accept("]")) return { kind: "index", object, index: start, line };
    if (!this.accept(":")) this.fail('"]"');
    const stop = parseBound();
    const step = this.accept(":") ? parseBound() : undefined;
    this.expect("]");
    return { kind: "slice", object, start, stop, step, line };
  }

  private parseArguments(): ArgumentList {
    const args: Expression[] = [];
    const keywords: { name: string; value: Expression }[] = [];
    this.parseItems(")", () => {
      const { type, text, line } = this.token;
      const operator = this.acceptOperator(["*", "**"]);
      if (operator) args.push({ kind: "spread", operator, operand: this.parseExpression(), line });
      else if (type === "name" && this.accept(text, "="))
        keywords.push({ name: text, value: this.parseExpression() });
      else if (keywords.length > 0 || args.at(-1)?.kind === "spread") this.fail("a keyword argument");
      else args.push(this.parseExpression());
    });
    return { args, keywords };
  }
}
