/** @module The syntax trees of Jinja expressions and templates. Each node has the line on which it starts. */

export type BinaryOperator = "+" | "-" | "*" | "/" | "//" | "%" | "**" | "~" | "and" | "or";
export type ComparisonOperator = "==" | "!=" | "<" | "<=" | ">" | ">=" | "in" | "not in";

/** The arguments of a call, a filter or a test. */
export interface ArgumentList {
  readonly args: readonly Expression[];
  readonly keywords: readonly { readonly name: string; readonly value: Expression }[];
}

/** An expression. `a is not b` is the operator `not` around a test, and `a.0` is an index. */
export type Expression = { readonly line: number } & (
  | /** An integer is a `bigint`, and a float is a `number`. */
  { readonly kind: "literal"; readonly value: null | boolean | bigint | number | string }
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "list" | "tuple"; readonly items: readonly Expression[] }
  | {
      readonly kind: "dict";
      readonly entries: readonly { readonly key: Expression; readonly value: Expression }[];
    }
  | { readonly kind: "attribute"; readonly object: Expression; readonly name: string }
  | { readonly kind: "index"; readonly object: Expression; readonly index: Expression }
  | {
      readonly kind: "slice";
      readonly object: Expression;
      readonly start: Expression | undefined;
      readonly stop: Expression | undefined;
      readonly step: Expression | undefined;
    }
  | ({ readonly kind: "call"; readonly callee: Expression } & ArgumentList)
  /** The name is as written, so it may be qualified, as in `ansible.builtin.bool`. */
  | ({ readonly kind: "filter" | "test"; readonly name: string; readonly operand: Expression } & ArgumentList)
  /** `*list` or `**dict`, which occur only in `args`. */
  | { readonly kind: "spread"; readonly operator: "*" | "**"; readonly operand: Expression }
  | { readonly kind: "unary"; readonly operator: "not" | "-" | "+"; readonly operand: Expression }
  | {
      readonly kind: "binary";
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
    }
  /** `a < b < c` has two comparisons. */
  | {
      readonly kind: "compare";
      readonly left: Expression;
      readonly comparisons: readonly { readonly operator: ComparisonOperator; readonly right: Expression }[];
    }
  | {
      readonly kind: "conditional";
      readonly condition: Expression;
      readonly then: Expression;
      readonly otherwise: Expression | undefined;
    }
);

export type CallExpression = Extract<Expression, { kind: "call" }>;

/** The left side of an assignment: a name, or a tuple of targets. */
export type Target = string | readonly Target[];

/** The parameters and the body of a macro or a call block. */
export interface MacroDefinition {
  readonly parameters: readonly { readonly name: string; readonly fallback: Expression | undefined }[];
  readonly body: readonly Statement[];
}

/** The variable that holds the output of a filter or set block, or the body of a call block. A template cannot spell it. */
export const capturedName = "0";

/** A piece of a template. Whitespace control has already been applied to the text. */
export type Statement = { readonly line: number } & (
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "output"; readonly expression: Expression }
  | {
      readonly kind: "if";
      readonly branches: readonly { readonly condition: Expression; readonly body: readonly Statement[] }[];
      readonly otherwise: readonly Statement[];
    }
  | {
      readonly kind: "for";
      readonly target: Target;
      readonly items: Expression;
      readonly condition: Expression | undefined;
      readonly isRecursive: boolean;
      readonly body: readonly Statement[];
      readonly otherwise: readonly Statement[];
    }
  /** With `attribute`, the target is a namespace. With `body`, the value refers to {@link capturedName}. */
  | {
      readonly kind: "set";
      readonly target: Target;
      readonly attribute: string | undefined;
      readonly value: Expression;
      readonly body: readonly Statement[] | undefined;
    }
  | { readonly kind: "filter"; readonly value: Expression; readonly body: readonly Statement[] }
  | {
      readonly kind: "with";
      readonly assignments: readonly { readonly target: Target; readonly value: Expression }[];
      readonly body: readonly Statement[];
    }
  | ({ readonly kind: "macro"; readonly name: string } & MacroDefinition)
  | ({ readonly kind: "call"; readonly call: CallExpression } & MacroDefinition)
  | {
      readonly kind: "block";
      readonly name: string;
      readonly isScoped: boolean;
      readonly body: readonly Statement[];
    }
  | { readonly kind: "extends"; readonly template: Expression }
  | {
      readonly kind: "include";
      readonly template: Expression;
      readonly ignoreMissing: boolean;
      readonly withContext: boolean;
    }
  /** A binding without `name` binds the whole module. */
  | {
      readonly kind: "import";
      readonly template: Expression;
      readonly bindings: readonly { readonly name: string | undefined; readonly alias: string }[];
      readonly withContext: boolean;
    }
);
