/**
 * @module Arbitrary syntax trees for property tests of printing and parsing.
 *
 * It generates only trees that survive a round trip. For example, there are no adjacent literals, and no attribute
 * value is a template with a single interpolation.
 */
import * as fc from "fast-check";
import { SourceFile } from "../../src/diagnostics/source.ts";
import type {
  Attribute,
  BinaryOperator,
  Block,
  Expression,
  HclBody,
  SplatExpression,
  TemplatePart,
} from "../../src/lang/hcl/syntax-tree.ts";

const emptyRange = { file: new SourceFile("", ""), start: 0, end: 0 } as const;

const identifiers = fc
  .oneof(
    {
      weight: 3,
      arbitrary: fc.constantFrom("a", "bc", "each", "var", "long_name", "x-y", "in", "if", "größe"),
    },
    fc.stringMatching(/^[a-z_][a-z0-9_-]{0,8}$/),
  )
  .filter((name) => !["true", "false", "null", "for"].includes(name));

/** Generates well-formed strings, biased towards characters that need escaping. */
const texts = fc
  .array(
    fc.oneof(
      fc.constantFrom(
        "$",
        "%",
        "{",
        "}",
        "${",
        "%{",
        "$${",
        "\\",
        '"',
        "\n",
        "\r\n",
        "\t",
        " ",
        "~",
        "EOT",
        "é",
        "😀",
        "\u0000",
        "\u00a0",
      ),
      fc.string({ unit: "grapheme", maxLength: 6 }),
    ),
    { minLength: 1, maxLength: 5 },
  )
  .map((pieces) =>
    pieces
      .join("")
      .replace(/\p{Surrogate}/gu, "")
      .normalize("NFC"),
  )
  .filter((text) => text !== "");

const strip = fc.constant({ left: false, right: false });

const operators: BinaryOperator[] = ["||", "&&", "==", "!=", "<", ">", "<=", ">=", "+", "-", "*", "/", "%"];

const parenthesized = new Set<Expression["kind"]>(["binary", "conditional", "unary", "for"]);

/**
 * Adds the parentheses that the grammar requires around an operand, so that printing and parsing returns the same tree.
 */
const operand = (expression: Expression): Expression =>
  parenthesized.has(expression.kind) || expression.kind === "splat" || expression.kind === "number"
    ? { kind: "parentheses", inner: expression, ...emptyRange }
    : expression;

const literal = (value: string): TemplatePart => ({ kind: "literal", value, ...emptyRange });

/** Drops each literal that directly follows another, because the parser would merge them. */
function dropAdjacentLiterals(parts: readonly TemplatePart[]): TemplatePart[] {
  return parts.filter((part, index) => part.kind !== "literal" || parts[index - 1]?.kind !== "literal");
}

export const { expression: expressions } = fc.letrec<{ expression: Expression; parts: TemplatePart[] }>(
  (tie) => {
    const inner = tie("expression");
    const list = fc.array(inner, { maxLength: 3 });
    const parts = tie("parts");
    const optional = fc.option(inner, { nil: undefined });
    const keyName = fc.option(identifiers, { nil: undefined });
    const node = <T extends object>(
      model: { [K in keyof T]: fc.Arbitrary<T[K]> },
    ): fc.Arbitrary<T & typeof emptyRange> =>
      fc.record(model).map((record) => ({ ...(record as T), ...emptyRange }));
    const steps = (form: SplatExpression["form"]): fc.Arbitrary<SplatExpression["steps"]> =>
      fc.array(
        fc.oneof(
          identifiers.map((name) => ({ kind: "attribute", name, ...emptyRange }) as const),
          ...(form === "full"
            ? [inner.map((key) => ({ kind: "index", key, legacy: false, ...emptyRange }) as const)]
            : []),
        ),
        { maxLength: 3 },
      );
    const splat = (form: SplatExpression["form"]): fc.Arbitrary<Expression> =>
      node<Omit<SplatExpression, "file" | "start" | "end">>({
        kind: fc.constant("splat"),
        form: fc.constant(form),
        source: inner.map(operand),
        steps: steps(form),
      });
    const forms: fc.Arbitrary<Expression>[] = [
      node({
        kind: fc.constant("attributeAccess"),
        object: inner.map(operand),
        name: identifiers,
        nameRange: fc.constant(emptyRange),
      }),
      node({
        kind: fc.constant("index"),
        collection: inner.map(operand),
        key: inner,
        legacy: fc.constant(false),
      }),
      splat("full"),
      splat("attribute"),
      node({
        kind: fc.constant("call"),
        name: fc.oneof(identifiers, fc.constant("provider::a::b")),
        nameRange: fc.constant(emptyRange),
        args: list,
        expandFinal: fc.boolean(),
      }).map((call) => ({ ...call, expandFinal: call.expandFinal && call.args.length > 0 })),
      node({ kind: fc.constant("unary"), operator: fc.constantFrom("!", "-"), operand: inner.map(operand) }),
      node({
        kind: fc.constant("binary"),
        operator: fc.constantFrom(...operators),
        left: inner.map(operand),
        right: inner.map(operand),
      }),
      node({
        kind: fc.constant("conditional"),
        condition: inner.map(operand),
        then: inner,
        otherwise: inner,
      }),
      node({ kind: fc.constant("parentheses"), inner }),
      node({ kind: fc.constant("tuple"), items: list }),
      node({
        kind: fc.constant("object"),
        items: fc.array(
          fc.record({
            key: fc.oneof(
              identifiers.map((name) => ({ kind: "variable", name, ...emptyRange }) as const),
              inner.map(operand),
            ),
            value: inner,
          }),
          {
            maxLength: 3,
          },
        ),
      }),
      node({
        kind: fc.constant("for"),
        keyName,
        valueName: identifiers,
        collection: inner,
        key: fc.constant(undefined),
        value: inner,
        condition: optional,
        grouped: fc.constant(false),
      }),
      node({
        kind: fc.constant("for"),
        keyName,
        valueName: identifiers,
        collection: inner,
        key: inner,
        value: inner,
        condition: optional,
        grouped: fc.boolean(),
      }),
      node({ kind: fc.constant("template"), form: fc.constant("quoted"), parts }),
    ];
    return {
      expression: fc.oneof(
        { maxDepth: 4, depthSize: "small" },
        fc.oneof(
          fc
            .constantFrom("0", "1.5", "1e3", "007", "12345678901234567890")
            .map((text) => ({ kind: "number", text, ...emptyRange }) as const),
          fc
            .constantFrom(true, false, null)
            .map((value) => ({ kind: "keyword", value, ...emptyRange }) as const),
          identifiers.map((name) => ({ kind: "variable", name, ...emptyRange }) as const),
          texts.map(
            (text) => ({ kind: "template", form: "quoted", parts: [literal(text)], ...emptyRange }) as const,
          ),
          texts.map(
            (text) =>
              ({
                kind: "template",
                form: "heredoc",
                heredoc: { marker: "EOT", indented: text.length % 2 === 0 },
                parts: [literal(`${text}\n`)],
                ...emptyRange,
              }) as const,
          ),
        ),
        ...forms,
      ),
      parts: fc
        .array(
          fc.oneof(
            { maxDepth: 3 },
            texts.map(literal),
            node<Omit<TemplatePart & { kind: "interpolation" }, keyof typeof emptyRange>>({
              kind: fc.constant("interpolation"),
              expression: inner,
              strip,
            }),
            node<Omit<TemplatePart & { kind: "if" }, keyof typeof emptyRange>>({
              kind: fc.constant("if"),
              condition: inner,
              then: parts,
              otherwise: fc.option(parts, { nil: undefined }),
              strips: strip.map((one) => ({ if: one, else: one, endif: one })),
            }).map((part) =>
              part.otherwise === undefined
                ? { ...part, strips: { if: part.strips.if, endif: part.strips.endif } }
                : part,
            ),
            node<Omit<TemplatePart & { kind: "for" }, keyof typeof emptyRange>>({
              kind: fc.constant("for"),
              keyName,
              valueName: identifiers,
              collection: inner,
              body: parts,
              strips: strip.map((one) => ({ for: one, endfor: one })),
            }),
          ),
          { maxLength: 3 },
        )
        .map(dropAdjacentLiterals),
    };
  },
);

/**
 * Checks for a template with a single interpolation. `tofu fmt` unwraps it, so the tree would not survive a round trip.
 */
const isWrapped = (expression: Expression): boolean =>
  expression.kind === "template" &&
  expression.form === "quoted" &&
  expression.parts.length === 1 &&
  expression.parts[0]?.kind === "interpolation";

const attributes: fc.Arbitrary<Attribute> = fc.record({
  kind: fc.constant("attribute"),
  name: fc.oneof(identifiers, fc.constant("for")),
  nameRange: fc.constant(emptyRange),
  expression: expressions.filter((expression) => !isWrapped(expression)),
  file: fc.constant(emptyRange.file),
  start: fc.constant(0),
  end: fc.constant(0),
});

export const { body: bodies } = fc.letrec<{ body: HclBody; block: Block }>((tie) => ({
  block: fc.record({
    kind: fc.constant("block" as const),
    // A variable's type is rewritten by `tofu fmt`.
    type: identifiers.filter((name) => name !== "variable"),
    typeRange: fc.constant(emptyRange),
    labels: fc.array(
      fc.oneof(identifiers, texts).map((value) => ({ value, quoted: true, ...emptyRange })),
      { maxLength: 3 },
    ),
    header: fc.constant(emptyRange),
    body: tie("body"),
    file: fc.constant(emptyRange.file),
    start: fc.constant(0),
    end: fc.constant(0),
  }),
  body: fc.oneof(
    { maxDepth: 3 },
    fc
      .uniqueArray(attributes, { maxLength: 4, selector: (attribute) => attribute.name })
      .map((items) => ({ items, ...emptyRange })),
    fc
      .tuple(
        fc.uniqueArray(attributes, { maxLength: 3, selector: (attribute) => attribute.name }),
        fc.array(tie("block"), { maxLength: 3 }),
      )
      .map(([set, blocks]) => ({ items: [...set, ...blocks], ...emptyRange })),
  ),
}));
