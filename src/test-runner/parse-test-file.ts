/** @module Reads the blocks of a test file, and reports every error that needs no evaluation. */
import {
  getReferencePath,
  literalString,
  readBody,
  readLiteralBoolean,
  readLiteralString,
  readSingleBlock,
} from "../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
import { suggestOrListChoices } from "../diagnostics/suggestions.ts";
import { sharedSshSettings } from "../host/login/index.ts";
import { parseFile } from "../lang/hcl/parse/parse.ts";
import {
  type Attribute,
  type Block,
  type Expression,
  findAttribute,
  type HclBody,
} from "../lang/hcl/syntax-tree.ts";
import {
  type Assertion,
  checkableBlocks,
  type ExpectedFailure,
  type HostBlock,
  hostTypes,
  type RunBlock,
  type StepBlock,
  type TestFile,
} from "./test-file.ts";

/** The arguments and blocks that a body may contain. */
export interface TestBodySchema {
  readonly arguments?: readonly string[];
  readonly required?: readonly string[];
  /** The block types that take a name, which must be unique. */
  readonly named?: readonly string[];
  readonly unnamed?: readonly string[];
}

/** The schemas of a test file and of its blocks, by block type. */
export const testBodySchemas = {
  file: { named: ["variable", "host", "run"], unnamed: ["variables"] },
  host: { arguments: ["vars", "groups"], unnamed: hostTypes },
  mock: { arguments: ["system", "facts", "reads"] },
  container: { arguments: ["image", "options"], required: ["image"] },
  existing: { arguments: ["address", ...sharedSshSettings], required: ["address"] },
  run: {
    arguments: ["command", "hosts", "expect_failures", "idempotent"],
    named: ["setup", "read"],
    unnamed: ["variables", "module", "assert"],
  },
  module: { arguments: ["source"], required: ["source"] },
  assert: { arguments: ["condition", "error_message", "hosts"], required: ["condition"] },
} satisfies Readonly<Record<string, TestBodySchema>>;

/** Parses a test file. The result must not be run if there are diagnostics. */
export function parseTestFile(file: SourceFile): {
  readonly test: TestFile;
  readonly diagnostics: readonly Diagnostic[];
} {
  const { body, diagnostics } = parseFile(file);
  const reader = new TestFileReader();
  const test = reader.readFile(file, body);
  // A syntax error hides declarations, which would cause further errors.
  return { test, diagnostics: diagnostics.length > 0 ? diagnostics : reader.problems };
}

const listArguments = ({ items }: HclBody): readonly Attribute[] =>
  items.filter((item) => item.kind === "attribute");

const getName = ({ labels }: Block): string => labels[0]!.value;

class TestFileReader {
  readonly problems: Diagnostic[] = [];
  readonly #add = (problem: Diagnostic): void => void this.problems.push(problem);

  readFile(file: SourceFile, body: HclBody): TestFile {
    const start = { file, start: 0, end: 0 };
    const blocks = this.#check(body, start, testBodySchemas.file);
    const declared = blocks("host").flatMap((block) => this.#readHost(block) ?? []);
    const hosts: readonly HostBlock[] =
      blocks("host").length > 0
        ? declared
        : [{ name: "mock", type: "mock", settings: [], properties: [], range: start }];
    if (blocks("run").length === 0)
      this.#report(start, "Missing run block", 'Add a block such as run "defaults" {}.');
    return {
      file,
      inputs: blocks("variable"),
      variables: this.#readVariables(blocks("variables")),
      hosts,
      runs: blocks("run").map((block) => this.#readRun(block, hosts)),
    };
  }

  #readHost(block: Block): HostBlock | undefined {
    const blocks = this.#check(block.body, block.header, testBodySchemas.host);
    const [first, second] = hostTypes.flatMap(blocks);
    if (first === undefined || second !== undefined) {
      const detail = "A host must have exactly one of the blocks mock, container and existing.";
      return this.#report((second ?? block).header, "Invalid host", detail);
    }
    const type = first.type as HostBlock["type"];
    this.#check(first.body, first.header, testBodySchemas[type]);
    const [settings, properties] = [listArguments(first.body), listArguments(block.body)];
    return { name: getName(block), type, settings, properties, range: block.header };
  }

  #readRun(block: Block, declared: readonly HostBlock[]): RunBlock {
    const { body, header: range } = block;
    const blocks = this.#check(body, range, testBodySchemas.run);
    const real = declared.filter(({ type }) => type !== "mock").map(({ name }) => name);
    const all = declared.map(({ name }) => name);
    const hosts = this.#readHostNames(body, all, real.length > 0 ? real : all);
    const isMocked = hosts.some((name) => !real.includes(name));
    const command = this.#readCommand(findAttribute(body, "command")) ?? (isMocked ? "plan" : "apply");
    const [step] = [...blocks("setup"), ...blocks("read")];
    if (isMocked && hosts.some((name) => real.includes(name)))
      this.#report(range, "Invalid hosts", "A run cannot combine mock hosts with other hosts. Use two runs.");
    else if (isMocked && (command === "apply" || step !== undefined))
      this.#report(
        step?.header ?? range,
        "Unsupported on a mock host",
        "A mock host can only be planned. To apply steps or to read a host, declare a host with a container block.",
      );
    const readStep = (one: Block): StepBlock => ({
      name: getName(one),
      hosts: this.#readHostNames(one.body, hosts),
      items: one.body.items.filter((item) => item.kind === "block" || item.name !== "hosts"),
      range: one.header,
    });
    return {
      name: getName(block),
      command,
      hosts,
      source: this.#readSource(blocks("module")),
      variables: this.#readVariables(blocks("variables")),
      setups: blocks("setup").map(readStep),
      reads: blocks("read").map(readStep),
      assertions: blocks("assert").flatMap((one) => this.#readAssertion(one, hosts) ?? []),
      expectedFailures: this.#readList(findAttribute(body, "expect_failures")).flatMap(
        (item) => this.#readExpectedFailure(item) ?? [],
      ),
      isIdempotent: readLiteralBoolean(findAttribute(body, "idempotent"), true, this.#add),
      range,
    };
  }

  #readCommand(argument: Attribute | undefined): RunBlock["command"] | undefined {
    if (argument === undefined) return undefined;
    const { expression } = argument;
    const word = expression.kind === "variable" ? expression.name : undefined;
    if (word === "plan" || word === "apply") return word;
    return this.#report(expression, "Invalid command", "The command must be plan or apply, without quotes.");
  }

  #readSource(blocks: readonly Block[]): string {
    const block = readSingleBlock(blocks, "a run", this.#add);
    if (block !== undefined) this.#check(block.body, block.header, testBodySchemas.module);
    const source = readLiteralString(findAttribute(block?.body, "source"), this.#add);
    return source === "" || source === "." ? "./" : source;
  }

  #readVariables(blocks: readonly Block[]): readonly Attribute[] {
    const block = readSingleBlock(blocks, "a test file or run", this.#add);
    if (block === undefined) return [];
    const variables = listArguments(block.body);
    this.#check(block.body, block.header, { arguments: variables.map(({ name }) => name) });
    return variables;
  }

  #readAssertion({ body, header }: Block, hosts: readonly string[]): Assertion | undefined {
    this.#check(body, header, testBodySchemas.assert);
    const [condition, message] = ["condition", "error_message"].map(
      (name) => findAttribute(body, name)?.expression,
    );
    return condition && { condition, message, hosts: this.#readHostNames(body, hosts), range: header };
  }

  #readExpectedFailure(item: Expression): ExpectedFailure | undefined {
    const [root = "", name, ...rest] = getReferencePath(item) ?? [];
    if (checkableBlocks.has(root) && name !== undefined && rest.length === 0)
      return { root, name, range: item };
    const forms = [...checkableBlocks.keys()].map((one) => `${one}.NAME`).join(", ");
    return this.#report(item, "Invalid expected failure", `Each item must have one of the forms ${forms}.`);
  }

  /** Reads the argument `hosts`. An empty list is an error, because its assertions could never fail. */
  #readHostNames(body: HclBody, allowed: readonly string[], fallback = allowed): readonly string[] {
    const argument = findAttribute(body, "hosts");
    if (argument === undefined) return fallback;
    if (argument.expression.kind === "tuple" && argument.expression.items.length === 0)
      this.#report(argument.expression, "Invalid hosts", "The list must name at least one host.");
    const names = this.#readList(argument).flatMap((item) => {
      const name = literalString(item);
      if (name !== undefined && allowed.includes(name)) return name;
      const detail = `Each item must be the quoted name of an available host. ${suggestOrListChoices(name ?? "", allowed)}`;
      return this.#report(item, "Unknown host", detail) ?? [];
    });
    return [...new Set(names)];
  }

  #readList(argument: Attribute | undefined): readonly Expression[] {
    if (argument === undefined) return [];
    const { name, expression } = argument;
    if (expression.kind === "tuple") return expression.items;
    return (
      this.#report(expression, "Invalid value", `${name} must be a literal list in square brackets.`) ?? []
    );
  }

  /** Checks a body against its schema, and returns a function that lists the valid blocks of a type. */
  #check(body: HclBody, header: SourceRange, schema: TestBodySchema): (type: string) => readonly Block[] {
    const { arguments: names = [], required = [], named = [], unnamed = [] } = schema;
    const where = header.end === 0 ? "a test file" : "this block";
    const { blocks } = readBody(
      body,
      { where, attributes: names, blocks: [...named, ...unnamed] },
      this.#add,
    );
    const valid: Block[] = [];
    for (const block of blocks) {
      const { type, labels } = block;
      const isNamed = named.includes(type);
      if (labels.length !== Number(isNamed))
        this.#report(
          block.header,
          `Invalid ${type} block`,
          `Write it as ${type} ${isNamed ? '"NAME" ' : ""}{ … }.`,
        );
      else if (isNamed && valid.some((other) => other.type === type && getName(other) === getName(block)))
        this.#report(block.header, `Duplicate ${type} "${getName(block)}"`, "Give each block its own name.");
      else valid.push(block);
    }
    for (const name of required)
      if (findAttribute(body, name) === undefined)
        this.#report(header, `Missing argument "${name}"`, `This block requires the argument ${name}.`);
    return (type) => valid.filter((block) => block.type === type);
  }

  #report(range: SourceRange, summary: string, detail: string): undefined {
    this.problems.push(errorDiagnostic("invalid-test-file", summary, detail, { range }));
  }
}
