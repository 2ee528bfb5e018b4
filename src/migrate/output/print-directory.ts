/** @module Prints the circuit file of one directory. */
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { formatPrinted } from "../../lang/hcl/print/print.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import { type Expr, literalValue, printKey } from "../expression/expr.ts";
import { cannotFail } from "../expression/logic.ts";
import type { YamlNode } from "../project/yaml-node.ts";
import { keyOrderVariable, printExpr } from "./print-expr.ts";
import {
  findReferences,
  type Input,
  type Member,
  type NestedBlock,
  placeholderCall,
  type Unit,
} from "./unit.ts";

export interface DirectoryContent {
  readonly header: readonly string[];
  readonly units: readonly Unit[];
  /** The source of the inventory, which only the root module has. */
  readonly inventory?: Expr;
  /** Literal text that precedes the variables. */
  readonly preamble?: string | undefined;
  /** Whether the hosts' variables may specify the order of dictionary keys. */
  readonly hasHostKeyOrder: boolean;
}

const leadingOptions = ["source", "for_each", "when", "sequential", "run_once", "run_on"];

/** An expression whose value and type are both unknown during the validation. */
const unknownValue = { source: "jsondecode(timestamp())" };

const printComments = (comments: readonly string[] = []): string =>
  comments
    .filter((text, at) => text.trim() === "" || text !== comments[at - 1])
    .map((text) => `#${sanitizeLine(text.replaceAll("\t", "  ")).trimEnd()}\n`)
    .join("");

const printType = ({ type }: Input): string =>
  type === "list" ? "list(string)" : type === "map" ? "any" : type;

/**
 * Prints the variables and circuits of a directory as `conn3x fmt` would. Unused variables and local values are left out.
 *
 * @param isForCheck whether manual tasks become harmless commands and placeholders unknown values, so that their errors hide no others
 */
export function printDirectory(content: DirectoryContent, isForCheck: boolean): string {
  const { header, units, inventory, preamble } = content;
  const bodies = units.map((unit) => printUnit(unit, content.hasHostKeyOrder, isForCheck));
  const usesInventory =
    inventory && bodies.some((body) => findReferences("local", body).includes("inventory"));
  const locals = usesInventory ? [`locals {\ninventory = ${printExpr(inventory.source, false)}\n}\n`] : [];
  // A check omits the operands of placeholders, but the callers of a module still pass them.
  const passed = isForCheck ? units.flatMap((unit) => [...listUsedInputs(unit)]) : [];
  const used = new Set([...passed, ...findReferences("var", [...locals, ...bodies].join("\n"))]);
  const inputs = [...(units[0]?.inputs.values() ?? [])].filter(
    (input) => input.isDeclared || used.has(input.name),
  );
  // Only the inventory can turn an ephemeral password into values that every setting accepts.
  const usedByUnits = new Set(findReferences("var", bodies.join("\n")));
  const variables = inputs.map((input) =>
    printInput(
      usedByUnits.has(input.name) ? { ...input, isEphemeral: false } : input,
      inventory === undefined,
    ),
  );
  return formatPrinted(
    [printComments(header), preamble, ...variables, ...locals, ...bodies].filter(Boolean).join("\n"),
  );
}

/** @param declaresAny false in the root module, where `-var` takes a plain string only if there is no type */
export function printInput(input: Input, declaresAny: boolean): string {
  const { name, description, isRequired } = input;
  const text = description?.includes("\n") ? `${description}\n` : description;
  const lines = [
    text && `description = ${printExpr(quote(text), false)}`,
    (declaresAny || input.type !== "any") && `type = ${printType(input)}`,
    !isRequired && `default = ${printExpr(input.default?.source ?? "null", false)}`,
    input.isSensitive && "sensitive = true",
    input.isEphemeral && "ephemeral = true",
  ];
  return `${printComments(input.comments)}variable ${quote(name)} {\n${lines.flatMap((line) => (line ? `${line}\n` : [])).join("")}}\n`;
}

const listBlockValues = ({ settings, blocks = [] }: NestedBlock): readonly Expr[] => [
  ...settings.values(),
  ...blocks.flatMap(listBlockValues),
];

export const listMemberValues = (member: Member): readonly Expr[] => [
  member.when,
  ...member.options.values(),
  ...listBlockValues(member),
];

/** Returns the names of the variables or local values that expressions depend on. */
export const listUsed = (root: "var" | "local", unit: Unit, values: readonly Expr[]): ReadonlySet<string> =>
  new Set(
    [...unit.withDependencies(...values.map(({ source }) => source))].flatMap((source) =>
      findReferences(root, source),
    ),
  );

const listValues = (unit: Unit): readonly Expr[] => [
  ...unit.members.flatMap(listMemberValues),
  ...unit.blocks.flatMap(listBlockValues),
];

/** Returns the names of the input variables that a unit uses. */
export const listUsedInputs = (unit: Unit): ReadonlySet<string> => listUsed("var", unit, listValues(unit));

/** Returns the references to literal local values whose only use is as a variable of a template or a module. */
function findInlinedLocals(unit: Unit): ReadonlySet<string> {
  const values = listValues(unit);
  const definitions = [...listUsed("local", unit, values)].flatMap(
    (name) => unit.locals.get(name)?.value ?? [],
  );
  const uses = Map.groupBy(
    [...values, ...definitions].flatMap(({ source }) => findReferences("local", source)),
    (name) => `local.${name}`,
  );
  const passed = unit.members.flatMap(({ type, settings }) => {
    const { shape } = settings.get("vars") ?? {};
    return type === "module"
      ? [...settings.values()]
      : shape?.kind === "object"
        ? [...shape.entries.values()]
        : [];
  });
  const isLiteral = (value: Expr) => value.shape !== undefined && cannotFail(value);
  return new Set(
    passed
      .filter((one) => uses.get(one.source)?.length === 1 && isLiteral(unit.expand(one)))
      .map(({ source }) => source),
  );
}

type Setting = readonly [string, Pick<Expr, "source" | "shape">];

function printUnit(unit: Unit, hasHostKeyOrder: boolean, isForCheck: boolean): string {
  const hasKeyOrder = hasHostKeyOrder || unit.keyOrders.size > 0;
  const inlined = findInlinedLocals(unit);
  const printSetting = ([name, { source, shape }]: Setting): string => {
    // A template step reads the key order of the host's variables by itself.
    const keepsOrder =
      name === "vars" && !source.includes("jinja_value(") ? unit.keyOrders.size > 0 : hasKeyOrder;
    if (
      name === "vars" &&
      shape?.kind === "object" &&
      [...shape.entries.values()].some((one) => inlined.has(one.source))
    ) {
      const entries = [...shape.entries].filter(([key]) => keepsOrder || key !== keyOrderVariable);
      return `vars = {\n${printSettings(entries.map(([key, value]) => [printKey(key), value]))}}\n`;
    }
    const local = inlined.has(source) ? unit.locals.get(source.slice("local.".length)) : undefined;
    return `${printComments(local?.comments)}${name} = ${printExpr(local?.value.source ?? source, keepsOrder)}\n`;
  };
  const printSettings = (settings: Iterable<Setting>): string => [...settings].map(printSetting).join("");
  const printBlock = ({ type, settings, blocks = [] }: NestedBlock): string =>
    type === "ssh" && settings.size === 1 && literalValue(settings.get("become")) === true
      ? "ssh { become = true }\n"
      : `${type} {\n${printSettings(settings)}${blocks.map(printBlock).join("")}}\n`;
  const printMember = (member: Member): string => {
    const handlers = (names: Iterable<string>) => ({
      source: `[${[...names].map((name) => `handler.${name}`).join(", ")}]`,
    });
    const options = new Map<string, Pick<Expr, "source">>(member.options);
    if (literalValue(member.when) !== true) options.set("when", member.when);
    if (member.dependsOn.length > 0) options.set("depends_on", handlers(member.dependsOn));
    if (member.notify.size > 0) options.set("notify", handlers(member.notify));
    const leading = printSettings(
      leadingOptions.flatMap((name) => (options.has(name) ? [[name, options.get(name)!] as const] : [])),
    );
    const trailing = printSettings([...options].filter(([name]) => !leadingOptions.includes(name)));
    const action =
      isForCheck && member.kind === "manual"
        ? 'command {\nrun = "true"\n}\n'
        : printBlock({ type: member.kind, settings: member.settings });
    const body =
      member.type === "module"
        ? [leading + trailing, printSettings(member.settings)].filter(Boolean).join("\n")
        : leading + action + trailing + member.blocks.map(printBlock).join("");
    return `${printComments(member.comments)}${member.type} ${quote(member.name)} {\n${body}}\n`;
  };
  const used = listUsed("local", unit, listValues(unit));
  const locals = [...unit.locals]
    .filter(([name]) => used.has(name) && !inlined.has(`local.${name}`))
    .map(([name, { value, comments }]) => {
      const isUnknown = isForCheck && placeholderCall.test(value.source);
      return printComments(comments) + printSettings([[name, isUnknown ? unknownValue : value]]);
    });
  const members = new Map(unit.members.map((member) => [member, printMember(member)]));
  if ([...locals, ...members.values()].some((text) => text.includes("local.key_order"))) {
    const [own, inherited] = [`[${[...unit.keyOrders].join(", ")}]`, "try(host.vars.conn3x_key_order, [])"];
    const source = !hasHostKeyOrder
      ? own
      : unit.keyOrders.size > 0
        ? `concat(${inherited}, ${own})`
        : inherited;
    locals.push(
      `# HCL sorts the keys of objects. Jinja iterates over a dictionary with these keys in this order.\n${printSettings([["key_order", { source }]])}`,
    );
  }
  const ofType = (...types: readonly Member["type"][]) =>
    unit.members.filter(({ type }) => types.includes(type)).map((member) => members.get(member)!);
  const sections = [
    printSettings(unit.options),
    ...unit.blocks.map(printBlock),
    locals.length > 0 ? `locals {\n${locals.join("")}}\n` : "",
    ...ofType("step", "module"),
    printComments(unit.pendingComments),
    ...ofType("handler"),
    ...ofType("on_error", "finally"),
  ];
  const type = unit.type === "procedure" ? "procedure" : "circuit";
  return `${printComments(unit.comments)}${type} ${quote(unit.name)} {\n${sections.filter(Boolean).join("\n")}}\n`;
}

/** Returns the tasks whose steps are or depend on the code at a line of the printed text, each with its unset variables. */
export function findTasksAt(
  { units }: DirectoryContent,
  text: string,
  line: number,
): readonly { readonly task: YamlNode; readonly unset: readonly string[] }[] {
  const above = text.split("\n").slice(0, line).reverse();
  const find = (pattern: RegExp) =>
    above.map((one) => pattern.exec(one)).find((match) => match !== null) ?? [];
  const [, blockType, blockName] = find(/^(\w+) (?:"(.*)" )?\{$/);
  const unit = blockType === "variable" ? undefined : units.find(({ name }) => name === blockName);
  if (unit === undefined) return [];
  const [, type, name] = find(/^ {2}(\w+) (?:"(.*)" )?\{$/);
  const [, local = ""] = find(/^ {4}(\w+) += /);
  const isAffected = (member: Member) =>
    type === "locals"
      ? listUsed("local", unit, listMemberValues(member)).has(local)
      : member.type === type && member.name === name;
  return unit.members
    .filter((member) => member.kind !== "manual" && isAffected(member))
    .map((member) => {
      const used = listUsed("var", unit, listMemberValues(member));
      const isUnset = (input: Input) => used.has(input.name) && !input.default && !input.isRequired;
      return {
        task: member.task,
        unset: [...unit.inputs].flatMap(([name, input]) => (isUnset(input) ? [name] : [])),
      };
    });
}
