/** @module Evaluates the `host` blocks of a test file, and starts the hosts. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import { isExecutionForbidden } from "../../platform/process/start.ts";
import { isStringArray } from "../../values/json/json-tree.ts";
import { fromPlain, isPlainObject, type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { dynamicType } from "../../values/type.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { type Line, printValue } from "../generated-root.ts";
import { TestFailure, throwIfFailed } from "../test-failure.ts";
import type { HostBlock } from "../test-file.ts";
import { evaluateKnown } from "../test-scope.ts";
import { type Containers, startContainers } from "./containers.ts";
import type { HostSpecification } from "./host-specification.ts";
import { checkMockHost } from "./mock-facts.ts";

export type TestHost = HostSpecification & {
  /** The host as an entry of a circuit's `hosts`. */
  readonly entry: Value;
};

export interface StartedHosts extends Pick<Containers, "remove" | "keep"> {
  readonly hosts: readonly TestHost[];
}

/** @throws TestFailure if a host is invalid, is not allowed, or cannot be started. No container is left then. */
export async function startHosts(
  blocks: readonly HostBlock[],
  scope: Scope,
  signal: AbortSignal,
): Promise<StartedHosts> {
  const declared = blocks.map((block) => ({
    host: specifyHost(block, scope),
    entry: [...(block.type === "existing" ? block.settings : []), ...block.properties].map(
      ({ name, expression }) => [name, evaluateKnown(expression, scope)] as const,
    ),
  }));
  const all = declared.map(({ host }) => host);
  throwIfFailed(all.flatMap((host) => (host.type === "mock" ? checkMockHost(host) : checkTrust(host))));
  const containerHosts = all.filter((host) => host.type === "container");
  const containers = await startContainers(containerHosts, signal);
  if ("problems" in containers) throw new TestFailure(containers.problems);
  const hosts = declared.map(({ host, entry }, index): TestHost => {
    // RFC 5737 reserves these addresses for documentation.
    const login =
      host.type === "mock"
        ? { address: `192.0.2.${index + 1}`, user: "root" }
        : containers.logins.get(host.name);
    const settings = Object.entries(login ?? {}).map(
      ([name, plain]) => [name, fromPlain(plain, dynamicType)] as const,
    );
    return { ...host, entry: objectValue(new Map([...settings, ...entry])) };
  });
  return { hosts, remove: containers.remove, keep: containers.keep };
}

function specifyHost({ name, type, settings, range }: HostBlock, scope: Scope): HostSpecification {
  const read = <T extends Plain>(
    key: string,
    fallback: T,
    isValid: (value: Plain) => boolean,
    expected: string,
  ): T => {
    const expression = settings.find((one) => one.name === key)?.expression;
    const value = (expression && toPlain(evaluateKnown(expression, scope))) ?? fallback;
    if (isValid(value)) return value as T;
    const location = { range: expression ?? range };
    throw new TestFailure([
      errorDiagnostic("invalid-test-file", "Invalid value", `${key} must be ${expected}.`, location),
    ]);
  };
  const readString = (key: string, fallback = "") =>
    read<string>(
      key,
      fallback,
      (value) => typeof value === "string" && value !== "",
      "a string that is not empty",
    );
  const readObject = (key: string) => read<PlainObject>(key, {}, isPlainObject, "an object");
  if (type === "existing") return { name, range, type };
  if (type === "mock")
    return {
      name,
      range,
      type,
      system: readString("system", "debian-12"),
      facts: readObject("facts"),
      reads: readObject("reads"),
    };
  const isList = (value: Plain) => Array.isArray(value) && isStringArray(value);
  return {
    name,
    range,
    type,
    image: readString("image"),
    options: read<readonly string[]>("options", [], isList, "a list of strings"),
  };
}

const checkTrust = ({ type, range }: HostSpecification): readonly Diagnostic[] =>
  isExecutionForbidden()
    ? [
        errorDiagnostic(
          "untrusted-test-host",
          "Host not allowed with -untrusted or -no-exec",
          `A test would run the checkout's commands on this ${type} host. Select the files with mock hosts with -filter, or review the checkout and run without that option.`,
          { range },
        ),
      ]
    : [];

/** Returns the `hosts` argument of a circuit. */
export const printHosts = (hosts: readonly TestHost[], origin: SourceRange): readonly Line[] => [
  ["hosts = {", origin],
  ...hosts.map(({ name, entry, range }): Line => [`${quote(name)} = ${printValue(entry)}`, range]),
  ["}", origin],
];
