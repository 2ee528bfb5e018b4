import type { JinjaExpression } from "../../lang/jinja/index.ts";

const printString = (text: string): string =>
  `'${JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\.|'/g, (one) => (one === '\\"' ? '"' : one === "'" ? "\\'" : one))}'`;

/** Prints a Jinja expression. Backslashes in strings start escape sequences, as in a `when` condition. */
export function printJinja(node: JinjaExpression): string {
  const operand = (inner: JinjaExpression) =>
    ["unary", "binary", "compare", "conditional", "test"].includes(inner.kind)
      ? `(${printJinja(inner)})`
      : printJinja(inner);
  const target = (inner: JinjaExpression) =>
    inner.kind === "filter" ? `(${printJinja(inner)})` : operand(inner);
  const optional = (inner: JinjaExpression | undefined) => (inner ? printJinja(inner) : "");
  switch (node.kind) {
    case "literal":
      if (typeof node.value === "string") return printString(node.value);
      return node.value === null
        ? "none"
        : String(node.value).replace(/^\d+$/, typeof node.value === "number" ? "$&.0" : "$&");
    case "name":
      return node.name;
    case "list":
      return `[${node.items.map(printJinja).join(", ")}]`;
    case "tuple":
      return `(${node.items.map(printJinja).join(", ")}${node.items.length === 1 ? "," : ""})`;
    case "dict":
      return `{ ${node.entries.map(({ key, value }) => `${printJinja(key)}: ${printJinja(value)}`).join(", ")} }`;
    case "attribute":
      return `${target(node.object)}.${node.name}`;
    case "index":
      return `${target(node.object)}[${printJinja(node.index)}]`;
    case "slice":
      return `${target(node.object)}[${optional(node.start)}:${optional(node.stop)}${node.step ? `:${printJinja(node.step)}` : ""}]`;
    case "call":
    case "filter":
    case "test": {
      const all = [
        ...node.args.map(printJinja),
        ...node.keywords.map(({ name, value }) => `${name}=${printJinja(value)}`),
      ].join(", ");
      if (node.kind === "call") return `${target(node.callee)}(${all})`;
      return `${operand(node.operand)} ${node.kind === "test" ? "is" : "|"} ${node.name}${all && `(${all})`}`;
    }
    case "spread":
    case "unary":
      return `${node.operator}${node.operator === "not" ? " " : ""}${target(node.operand)}`;
    case "binary":
      return `${operand(node.left)} ${node.operator} ${operand(node.right)}`;
    case "compare":
      return [
        operand(node.left),
        ...node.comparisons.map(({ operator, right }) => `${operator} ${operand(right)}`),
      ].join(" ");
    case "conditional":
      return `${operand(node.then)} if ${operand(node.condition)}${node.otherwise ? ` else ${operand(node.otherwise)}` : ""}`;
  }
}
