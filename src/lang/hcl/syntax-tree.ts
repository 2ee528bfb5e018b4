/**
 * @module Defines the syntax tree for HCL's native syntax.
 *
 * Every node is a {@link SourceRange}. A node that the compiler generates has the range of the code it was derived
 * from, so its diagnostics point to the user's source. Source: HCL Native Syntax Specification.
 */
import type { SourceRange } from "../../diagnostics/source.ts";

/** The attributes and blocks of a file or block, in source order. */
export interface HclBody extends SourceRange {
  readonly items: readonly (Attribute | Block)[];
  /**
   * The source ranges that the parser skipped because of syntax errors. They may contain attributes or blocks that are
   * missing from `items`.
   */
  readonly gaps?: readonly SourceRange[];
}

/** An attribute definition: `name = expression`. */
export interface Attribute extends SourceRange, PrintedComments {
  readonly kind: "attribute";
  readonly name: string;
  readonly nameRange: SourceRange;
  readonly expression: Expression;
}

/** The comments that are printed above an element. The parser does not set them, but returns all comments as a list. */
export interface PrintedComments {
  /** The text of each comment, including its delimiters. */
  readonly comments?: readonly string[] | undefined;
}

/** A block: `type "label" { … }`. */
export interface Block extends SourceRange, PrintedComments {
  readonly kind: "block";
  readonly type: string;
  readonly typeRange: SourceRange;
  readonly labels: readonly BlockLabel[];
  /** The range of the block's type and labels. Diagnostics about the whole block underline this range. */
  readonly header: SourceRange;
  readonly body: HclBody;
}

export interface BlockLabel extends SourceRange {
  readonly value: string;
  /** Whether the label is a quoted string rather than an identifier. */
  readonly quoted: boolean;
}

export type Expression =
  | NumberLiteral
  | KeywordLiteral
  | TemplateExpression
  | VariableExpression
  | AttributeAccess
  | IndexAccess
  | SplatExpression
  | FunctionCall
  | UnaryExpression
  | BinaryExpression
  | ConditionalExpressionNode
  | ParenthesizedExpression
  | TupleExpression
  | ObjectExpression
  | ForExpression
  | ExpressionWithInternalForm;

/**
 * An expression that the compiler generates in two equivalent forms. The parser never produces this node.
 * `written` is standard HCL, and is used for printing and analysis. `meaning` uses Conn3x's internal extensions, and is
 * evaluated instead if the evaluator supports them.
 */
export interface ExpressionWithInternalForm extends SourceRange {
  readonly kind: "meant";
  /**
   * The form of the expression that only Conn3x can evaluate. It may refer to internal variables, whose names are
   * deliberately not valid identifiers so that they cannot collide with user-defined names.
   */
  readonly meaning: Expression;
  readonly written: Expression;
  /** Set if `meaning` is always evaluated, because it uses information that only Conn3x has and can have another result. */
  readonly prefersMeaning?: true;
}

export interface NumberLiteral extends SourceRange {
  readonly kind: "number";
  /** The source text of the number, such as `0755` or `1E-3`. */
  readonly text: string;
}

export interface KeywordLiteral extends SourceRange {
  readonly kind: "keyword";
  readonly value: true | false | null;
}

/** A quoted template or a heredoc. A plain string has a single literal part, and the empty string has no parts. */
export interface TemplateExpression extends SourceRange {
  readonly kind: "template";
  readonly form: "quoted" | "heredoc";
  /** The marker of a heredoc, and whether it uses the indented form `<<-`. This is absent for a quoted template. */
  readonly heredoc?: { readonly marker: string; readonly indented: boolean };
  readonly parts: readonly TemplatePart[];
}

export type TemplatePart = TemplateLiteral | TemplateInterpolation | TemplateIf | TemplateFor;

/**
 * Literal text in a template, after escapes, heredoc indentation and adjacent `~` markers have been processed.
 *
 * The text is empty only next to a single interpolation. This distinguishes `" ${~ x}"`, which is always a string, from
 * `"${x}"`, which has the type of `x`.
 */
export interface TemplateLiteral extends SourceRange {
  readonly kind: "literal";
  readonly value: string;
}

/** An interpolation in a template: `${ expression }`. */
export interface TemplateInterpolation extends SourceRange {
  readonly kind: "interpolation";
  readonly expression: Expression;
  readonly strip: TemplateStripMarkers;
}

/** An `if` directive in a template: `%{ if … } … %{ else } … %{ endif }`. */
export interface TemplateIf extends SourceRange {
  readonly kind: "if";
  readonly condition: Expression;
  readonly then: readonly TemplatePart[];
  /** The parts of the `else` branch, or undefined if the directive has no `else`. */
  readonly otherwise: readonly TemplatePart[] | undefined;
  /** The `~` whitespace markers on `%{ if }`, `%{ else }` and `%{ endif }`. */
  readonly strips: {
    readonly if: TemplateStripMarkers;
    readonly else?: TemplateStripMarkers;
    readonly endif: TemplateStripMarkers;
  };
}

/** A `for` directive in a template: `%{ for k, v in … } … %{ endfor }`. */
export interface TemplateFor extends SourceRange {
  readonly kind: "for";
  readonly keyName: string | undefined;
  readonly valueName: string;
  readonly collection: Expression;
  readonly body: readonly TemplatePart[];
  readonly strips: { readonly for: TemplateStripMarkers; readonly endfor: TemplateStripMarkers };
}

/** Whether a `${…}` or `%{…}` has a `~` marker on its left or right side. The marker strips adjacent whitespace. */
export interface TemplateStripMarkers {
  readonly left: boolean;
  readonly right: boolean;
}

/**
 * The first name in a reference, such as `var` in `var.port`. Other examples are `each`, `conn3x_file` and the
 * variables of a `for`.
 */
export interface VariableExpression extends SourceRange {
  readonly kind: "variable";
  readonly name: string;
}

/** An attribute access: `object.name`. */
export interface AttributeAccess extends SourceRange {
  readonly kind: "attributeAccess";
  readonly object: Expression;
  readonly name: string;
  readonly nameRange: SourceRange;
}

/** An index access: `collection[key]`, or the legacy form `collection.0`. */
export interface IndexAccess extends SourceRange {
  readonly kind: "index";
  readonly collection: Expression;
  readonly key: Expression;
  readonly legacy: boolean;
}

/** A splat expression, in either the attribute form `source.*.a.b` or the full form `source[*].a[0]`. */
export interface SplatExpression extends SourceRange {
  readonly kind: "splat";
  readonly form: "attribute" | "full";
  readonly source: Expression;
  readonly steps: readonly SplatAccessStep[];
}

/**
 * One attribute or index access that a splat applies to each element, such as `.id` in `a[*].id`. It can also be a
 * nested splat.
 */
export type SplatAccessStep =
  | (SourceRange & { readonly kind: "attribute"; readonly name: string })
  | (SourceRange & { readonly kind: "index"; readonly key: Expression; readonly legacy: boolean })
  | (SourceRange & {
      readonly kind: "splat";
      readonly form: SplatExpression["form"];
      readonly steps: readonly SplatAccessStep[];
    });

export interface FunctionCall extends SourceRange {
  readonly kind: "call";
  /** The name of the function including any namespaces, such as `provider::conn3x::name`. */
  readonly name: string;
  readonly nameRange: SourceRange;
  readonly args: readonly Expression[];
  /** Whether the last argument is followed by `...`. */
  readonly expandFinal: boolean;
  /** Set on a generated call of `try` that catches the use of an unevaluated inventory value, unlike a user's call. */
  readonly catchesUnevaluated?: true;
}

export interface UnaryExpression extends SourceRange {
  readonly kind: "unary";
  readonly operator: "!" | "-";
  readonly operand: Expression;
}

export type BinaryOperator =
  "||" | "&&" | "==" | "!=" | "<" | ">" | "<=" | ">=" | "+" | "-" | "*" | "/" | "%";

export interface BinaryExpression extends SourceRange {
  readonly kind: "binary";
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
}

export interface ConditionalExpressionNode extends SourceRange {
  readonly kind: "conditional";
  readonly condition: Expression;
  readonly then: Expression;
  readonly otherwise: Expression;
}

export interface ParenthesizedExpression extends SourceRange {
  readonly kind: "parentheses";
  readonly inner: Expression;
}

export interface TupleExpression extends SourceRange {
  readonly kind: "tuple";
  readonly items: readonly Expression[];
}

export interface ObjectExpression extends SourceRange {
  readonly kind: "object";
  readonly items: readonly ObjectItem[];
}

export interface ObjectItem extends PrintedComments {
  /**
   * The key expression. An unquoted identifier is stored as a {@link VariableExpression} but denotes a literal string, whereas
   * `(name)` refers to the variable.
   */
  readonly key: Expression;
  readonly value: Expression;
}

/** A `for` expression: `[for k, v in c : value if cond]` or `{for k, v in c : key => value... if cond}`. */
export interface ForExpression extends SourceRange {
  readonly kind: "for";
  readonly keyName: string | undefined;
  readonly valueName: string;
  readonly collection: Expression;
  /** The key expression of the object form, or undefined for the tuple form. */
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly condition: Expression | undefined;
  /** Whether `...` follows the value, which groups the values that have the same key. */
  readonly grouped: boolean;
}

/**
 * The variable name of the placeholder that replaces an invalid expression. It contains a space, so it cannot collide
 * with a real identifier.
 */
export const invalidExpressionRoot = "NOT UNDERSTOOD";

/**
 * Creates a placeholder for an invalid expression whose error has already been reported. The placeholder evaluates to
 * an unknown value.
 */
export const invalidExpressionAt = ({ file, start, end }: SourceRange): Expression => ({
  kind: "variable",
  name: invalidExpressionRoot,
  file,
  start,
  end,
});

/** Checks whether an expression is the placeholder that {@link invalidExpressionAt} creates after an error. */
export const isInvalidExpression = (expression: Expression): boolean =>
  expression.kind === "variable" && expression.name === invalidExpressionRoot;

/** Returns the first attribute of a body with the given name, or undefined if there is no such attribute or no body. */
export const findAttribute = (body: HclBody | undefined, name: string): Attribute | undefined =>
  body?.items.find((item): item is Attribute => item.kind === "attribute" && item.name === name);
