/**
 * @module Merges the steps of several hosts, and converts their settings to HCL expressions. A step is written once. Each
 * setting that differs becomes a host variable with a default for new hosts, and a step that some hosts lack gets a condition.
 */
import { posix } from "node:path";
import { reservedVariableNames } from "../compiler/index.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import { UniqueNames } from "../values/unique-names.ts";
import {
  type CapturedStep,
  compareSteps,
  getMergeKey,
  type Handler,
  isLiteral,
  type Literal,
  type Secret,
  type Section,
  type Setting,
} from "./capture.ts";
import { toFileName, toIdentifier } from "./names.ts";
import type { CapturedCircuit } from "./split-by-purpose.ts";

/** The places and names that the output may use. */
export interface Layout {
  /** The directory for the contents of files, relative to the circuit. */
  readonly filesDirectory: string;
  /** The expression for the variables of the current host, such as `host.vars`. */
  readonly hostVariables: string;
  /** The names of the input variables that already exist. */
  readonly takenVariables: readonly string[];
  /** The expression for the object that holds the secrets, such as `var`. */
  readonly secrets: string;
}

export interface MergedStep {
  readonly name: string;
  readonly kind: string;
  readonly section: Section;
  readonly when: string | undefined;
  /** The HCL expression of each setting. */
  readonly settings: readonly (readonly [name: string, expression: string])[];
  readonly notify: readonly Handler[];
}

export interface MergedHandler extends Handler {
  readonly when: string | undefined;
}

/** The name of a secret value. `uses` has each place of the value once, with one of the hosts that have it there. */
export interface SecretVariable {
  readonly name: string;
  readonly uses: (Pick<Secret, "path" | "place"> & { readonly host: string })[];
}

/** Text from a host's file that the output contains. `location` is a local path, or the name of a step. */
export interface Copy {
  readonly path: string;
  readonly location: string;
  readonly isInline: boolean;
}

/** The values of something on each host that has it. */
type ByHost<T> = readonly (readonly [host: string, value: T])[];

const mapValues = <T, U>(values: ByHost<T>, convert: (value: T, host: string) => U): ByHost<U> =>
  values.map(([host, value]) => [host, convert(value, host)]);

/** Returns the value that most hosts have. In a tie, the first host decides. */
const findMostCommon = (values: ByHost<string>): string =>
  [...Map.groupBy(values, ([, value]) => value)].sort(([, a], [, b]) => b.length - a.length)[0]![0];

/** The lists whose order has no meaning, so that their common elements can be written once. */
const unorderedLists = ["names", "groups"];

export function printLiteral(value: Literal | undefined): string {
  if (typeof value !== "object") return typeof value === "string" ? quote(value) : String(value ?? null);
  if ("get" in value) return `{\n${[...value].map((entry) => `${entry.map(quote).join(" = ")}\n`).join("")}}`;
  const items = value.map(quote);
  return items.join(", ").length <= 70 ? `[${items.join(", ")}]` : `[\n${items.join(",\n")},\n]`;
}

/** Returns the expression for a short content whose exact bytes survive in a circuit file. */
function printInline(content: Buffer): string | undefined {
  const text = content.toString("latin1");
  const lines = text.split("\n");
  if (text.length > 600 || lines.length > 16 || /[^\n -~]|[$%]\{/.test(text)) return undefined;
  if (lines.length <= 2 && text.length < 90) return quote(text);
  // A heredoc ends with a line break, and loses the indentation that all of its lines share.
  if (lines.pop() !== "" || !/^\S/.test(text) || lines.some((line) => /^ +$|^ *EOT *$/.test(line)))
    return undefined;
  return `<<-EOT\n${lines.map((line) => (line === "" ? "\n" : `        ${line}\n`)).join("")}      EOT`;
}

/** Returns the expression for a reference between two strings. */
function interpolate(before: string, reference: string, after: string): string {
  if (before + after === "") return reference;
  // A dollar sign before the interpolation would escape it.
  const start = before.endsWith("$") ? `"\${${quote(before)}}` : quote(before).slice(0, -1);
  return `${start}\${${reference}}${quote(after).slice(1)}`;
}

/** Commands generate files that services read, and a reload can fail on a change that needs the restart. */
const getHandlerRank = ({ settings }: Handler): number =>
  ["restart", "reload"].indexOf(settings.action ?? "");

export interface MergedCircuit {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly steps: readonly MergedStep[];
  /** The handlers by their suggested names. Each is limited to the hosts that have its service. */
  readonly handlers: ReadonlyMap<string, MergedHandler>;
}

/** Returns the condition that selects the hosts with a value, or undefined if it would select all. */
function getCondition(values: ByHost<unknown>, hostCount: number): string | undefined {
  const hosts = [...new Map(values).keys()];
  if (hosts.length === hostCount) return undefined;
  return hosts.length === 1
    ? `host.name == ${quote(hosts[0]!)}`
    : `contains(${printLiteral(hosts)}, host.name)`;
}

/** The circuits of a scan, and the variables and files that they share. */
export class MergedHosts {
  /** The first circuit has all hosts. */
  readonly circuits: readonly MergedCircuit[];
  /** The HCL expressions of each host's variables. */
  readonly hostVariables: ReadonlyMap<string, Map<string, string>>;
  /** The variables by their values, so that equal values share one. */
  readonly secrets = new Map<string, SecretVariable>();
  readonly copies: Copy[] = [];
  /** The contents that are not part of the circuit file, by local path. */
  readonly files = new Map<string, Buffer>();
  readonly #layout: Layout;
  readonly #fileNames = new UniqueNames();
  readonly #hostVariableNames = new UniqueNames();
  readonly #secretNames: UniqueNames;

  constructor(circuits: readonly CapturedCircuit[], layout: Layout) {
    this.#layout = layout;
    // A sops file keeps its metadata under the name "sops".
    this.#secretNames = new UniqueNames(["sops", ...reservedVariableNames, ...layout.takenVariables]);
    this.hostVariables = new Map(circuits[0]!.captures.map(({ host }) => [host, new Map()]));
    this.circuits = circuits.map((circuit) => this.#mergeCircuit(circuit));
  }

  #mergeCircuit({ name: circuit, captures }: CapturedCircuit): MergedCircuit {
    const stepNames = new UniqueNames();
    const all = captures.flatMap(({ host, steps }) => steps.map((step) => [host, step] as const));
    // An account must be in its later section, where it works on every host. Other steps must precede their users.
    const place = (steps: ByHost<CapturedStep>) =>
      steps
        .map(([, step]) => step)
        .sort(compareSteps)
        .at(steps[0]![1].kind === "user" ? -1 : 0)!;
    const merged = [...Map.groupBy(all, ([, step]) => getMergeKey(step)).values()]
      .map((steps) => ({ steps, first: place(steps) }))
      .sort((a, b) => compareSteps(a.first, b.first))
      .map(({ steps, first }) => ({
        ...this.#mergeStep(stepNames.take(toIdentifier(first.name)), first, [...new Map(steps)]),
        when: getCondition(steps, captures.length),
      }));
    const notified = all
      .toSorted(([, a], [, b]) => compareSteps(a, b))
      .flatMap(([host, { notify = [] }]) => notify.map((handler) => [host, handler] as const))
      .sort(([, a], [, b]) => getHandlerRank(a) - getHandlerRank(b));
    const handlerNames = new UniqueNames();
    const handlers = new Map(
      [...Map.groupBy(notified, ([, { name }]) => name)].map(([key, some]) => [
        key,
        {
          ...some[0]![1],
          name: handlerNames.take(toIdentifier(key)),
          when: getCondition(some, captures.length),
        },
      ]),
    );
    return { name: circuit, hosts: captures.map(({ host }) => host), steps: merged, handlers };
  }

  #mergeStep(name: string, first: CapturedStep, steps: ByHost<CapturedStep>): Omit<MergedStep, "when"> {
    const settings = [...new Set(steps.flatMap(([, step]) => Object.keys(step.settings)))].flatMap((key) => {
      const values = mapValues(steps, (step) => step.settings[key]);
      return values.every(([, value]) => value === undefined)
        ? []
        : [this.#mergeSetting(name, first, key, values)];
    });
    if (first.kind === "line" && first.settings.state === undefined)
      this.copies.push({ path: String(first.settings.path), location: name, isInline: true });
    const notify = steps.flatMap(([, step]) => step.notify ?? []);
    return { name, kind: first.kind, section: first.section, settings, notify };
  }

  #mergeSetting(
    step: string,
    { kind, section }: CapturedStep,
    key: string,
    values: ByHost<Setting | undefined>,
  ): readonly [string, string] {
    const variable = `${step}_${key}`;
    const sample = values[0]![1];
    // The merge key guarantees that a setting that is not a literal has the same form on all hosts.
    const valuesLike = <T>(_sample: T) => values as ByHost<T>;
    if (sample === undefined || isLiteral(sample)) {
      const literals = values as ByHost<Literal | undefined>;
      return [
        key,
        unorderedLists.includes(key)
          ? this.#mergeList(variable, literals as ByHost<string[] | undefined>)
          : this.#mergeLiterals(variable, literals),
      ];
    }
    if ("secret" in sample) return [key, this.#mergeSecrets(valuesLike(sample))];
    if ("secrets" in sample) {
      const entries = Object.keys(sample.secrets).map(
        (name) =>
          `${name} = ${this.#mergeSecrets(mapValues(valuesLike(sample), ({ secrets }) => ({ secret: secrets[name]! })))}\n`,
      );
      return [key, `{\n${entries.join("")}}`];
    }
    const isCommon = valuesLike(sample).every(([, { content }]) => content.equals(sample.content));
    const inline = isCommon && kind !== "template" ? printInline(sample.content) : undefined;
    if (inline !== undefined) {
      this.copies.push({ path: sample.path, location: step, isInline: true });
      return ["content", inline];
    }
    const directory = `${this.#layout.filesDirectory}/${toIdentifier(section.service ?? section.phase)}`;
    const paths = new Map<string, string>();
    const sources = mapValues(valuesLike(sample), ({ content, path }, host) => {
      const bytes = content.toString("latin1");
      const fileName = toFileName(
        `${isCommon ? "" : `${host}-`}${posix.basename(path)}${kind === "template" ? ".tftpl" : ""}`,
      );
      if (!paths.has(bytes)) {
        paths.set(bytes, this.#fileNames.take(`${directory}/${fileName}`));
        if (!content.includes(0)) this.copies.push({ path, location: paths.get(bytes)!, isInline: false });
      }
      this.files.set(paths.get(bytes)!, content);
      return paths.get(bytes)!;
    });
    const source = this.#mergeLiterals(variable, sources);
    return [key, key === "source" ? source : `file(${source})`];
  }

  #mergeLiterals(variable: string, values: ByHost<Literal | undefined>, preferred?: string): string {
    const printed = mapValues(values, printLiteral);
    if (printed.every(([, text]) => text === printed[0]![1])) return printed[0]![1];
    const name = this.#hostVariableNames.take(variable);
    const fallback = preferred ?? findMostCommon(printed);
    for (const [host, text] of printed) if (text !== fallback) this.hostVariables.get(host)!.set(name, text);
    return `try(${this.#layout.hostVariables}.${name}, ${fallback})`;
  }

  #mergeList(variable: string, lists: ByHost<readonly string[] | undefined>): string {
    const common = (lists[0]![1] ?? []).filter((item) => lists.every(([, list]) => list?.includes(item)));
    if (common.length === 0) return this.#mergeLiterals(variable, lists);
    const rest = this.#mergeLiterals(
      variable,
      mapValues(lists, (list) => list!.filter((item) => !common.includes(item))),
      "[]",
    );
    return rest === "[]" ? printLiteral(common) : `concat(${printLiteral(common)}, ${rest})`;
  }

  /** Host variables cannot be ephemeral, so the expression itself selects the variable of each host. A new host gets the first. */
  #mergeSecrets(settings: ByHost<Extract<Setting, { secret: Secret }>>): string {
    const isCommon = settings.every(([, { secret }]) => secret.value === settings[0]![1].secret.value);
    const references = mapValues(
      settings,
      ({ secret: { name, value, path, place }, before, after }, host) => {
        const variable = this.secrets.getOrInsertComputed(value, () => ({
          name: this.#secretNames.take(toIdentifier(isCommon ? name : `${host} ${name}`)),
          uses: [],
        }));
        if (!variable.uses.some((use) => use.path === path && use.place === place))
          variable.uses.push({ host, path, place });
        return interpolate(before ?? "", `${this.#layout.secrets}.${variable.name}`, after ?? "");
      },
    );
    const first = references[0]![1];
    const others = references.flatMap(([host, one]) => (one === first ? [] : `${quote(host)} = ${one}\n`));
    return others.length === 0 ? first : `lookup({\n${others.join("")}}, host.name, ${first})`;
  }
}
