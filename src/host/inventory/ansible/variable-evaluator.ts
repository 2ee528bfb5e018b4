/**
 * @module Evaluates the Jinja templates in inventory variables, lazily and with native types like ansible-core 2.19.
 *
 * A template that reads a name which the inventory does not define stays unevaluated, even under `default`, because a
 * fact or a role may define the name later.
 */

import {
  evaluateString,
  type JinjaData,
  JinjaError,
  type JinjaValue,
  LazyMapping,
  omit,
  scanString,
} from "../../../lang/jinja/index.ts";
import type { UnevaluatedReason } from "../../../values/unevaluated-value.ts";
import { Unknown } from "../../../values/value.ts";
import { CachedResults, type Reads } from "./cached-results.ts";
import { secretVariables } from "./connection-variables.ts";
import type { InventoryHost } from "./inventory-host.ts";
import {
  containsSecret,
  createSearch,
  encrypted,
  type InventoryScalar,
  InventoryTemplate,
  type InventoryValue,
  mapChildren,
  restrictFiles,
  Secret,
  SpelledNumber,
  splitLocation,
  type ValueTree,
} from "./inventory-value.ts";

/** A template that cannot be evaluated while the inventory is read. */
export class UnevaluatedTemplate {
  readonly template: InventoryTemplate;
  /** The variable and the cause, without a final period. It contains nothing that is derived from vaulted data. */
  readonly error: string;
  readonly reason: UnevaluatedReason;

  constructor(template: InventoryTemplate, error: string, reason: UnevaluatedReason) {
    this.template = template;
    this.error = error;
    this.reason = reason;
  }
}

/** The value of a variable on one host. */
export type EvaluatedValue = ValueTree<UnevaluatedTemplate | Unknown>;

export interface EvaluatorOptions {
  /** The directory from which lookups may read files. */
  readonly playbookDirectory: string;
  /** Whether encrypted values are unknown. Otherwise, they have been skipped. */
  readonly isPreview: boolean;
  /** Returns the reason why the templates that read a variable must stay unevaluated, as in `is set during the play`. */
  readonly findDeferral: (name: string) => string | undefined;
}

/** Ends an evaluation. Jinja's `default` cannot catch it. */
class Failure {
  /** Completes a sentence about a variable, as in `needs "x", …`. It is missing if the result is only unknown. */
  readonly reason: string | undefined;
  /** Whether the failure depends on where the evaluation started, so that other evaluations must not reuse it. */
  readonly isTransient: boolean;
  /** The template that failed first. */
  source: InventoryTemplate | undefined;

  constructor(reason?: string, isTransient = false) {
    this.reason = reason;
    this.isTransient = isTransient;
  }
}

/** Records the inputs of one computation. */
interface Trace {
  readonly reads: Reads;
  isSecret: boolean;
}

interface Outcome<T> extends Trace {
  readonly result: T;
}

/** The maximum length of a chain of variables, which keeps the call stack small. */
const maxDepth = 50;

/** The cause and the next step for Jinja in the output of an inventory command. It follows the name of the variable. */
const untrustedJinjaReason =
  "contains Jinja, but the inventory is not trusted. If you trust everyone who can edit the inventory, set trusted = true where it is read. If the braces are literal text, mark the value as !unsafe in Ansible";

const unknownSecret = new Secret(new Unknown());

const needsEvaluation = createSearch((value) => value instanceof InventoryTemplate || value === encrypted);

/** Evaluates the variables of all hosts of one inventory. */
export class VariableEvaluator {
  readonly #hosts: ReadonlyMap<string, InventoryHost>;
  readonly #options: EvaluatorOptions;
  readonly #templateResults = new Map<object, CachedResults<Outcome<JinjaData | Failure>>>();
  readonly #valueResults = new Map<object, CachedResults<Outcome<EvaluatedValue>>>();
  readonly #constants = new WeakMap<object, JinjaValue>();
  /** The templates that have exceeded a limit. They are not tried on further hosts, which could take hours. */
  readonly #tooExpensive = new Map<InventoryTemplate, Failure>();
  readonly #running: { readonly template: InventoryTemplate; readonly host: InventoryHost }[] = [];

  constructor(hosts: ReadonlyMap<string, InventoryHost>, options: EvaluatorOptions) {
    this.#hosts = hosts;
    this.#options = options;
  }

  /** Replaces the templates in a value. Hosts for which the result is the same receive the same object. */
  evaluate(value: InventoryValue, host: InventoryHost, trace?: Trace): EvaluatedValue {
    if (value === encrypted) return unknownSecret;
    if (!needsEvaluation(value)) return value as EvaluatedValue;
    const { result } = share(this.#valueResults, value as object, host, trace, (own) =>
      value instanceof InventoryTemplate
        ? this.#evaluateLeaf(value, host, own)
        : mapChildren(value, (child: InventoryValue) => this.evaluate(child, host, own)),
    );
    return result;
  }

  #evaluateLeaf(template: InventoryTemplate, host: InventoryHost, trace: Trace): EvaluatedValue {
    const result = this.#render(template, host, trace);
    if (!(result instanceof Failure)) return trace.isSecret ? new Secret(result) : result;
    if (result.reason === undefined) return unknownSecret;
    const { variable, location, isUntrusted } = result.source!.origin;
    const subject = result.source === template ? "" : `uses "${variable}" (${location}), which `;
    const error = `"${template.origin.variable}" ${subject}${result.reason}`;
    return new UnevaluatedTemplate(template, error, isUntrusted ? "untrusted" : "failed");
  }

  #render(template: InventoryTemplate, host: InventoryHost, trace: Trace): JinjaData | Failure {
    const run = (own: Trace): JinjaData | Failure => {
      const result = this.#tooExpensive.get(template) ?? this.#run(template, host, own);
      if (result instanceof Failure) result.source ??= template;
      return result;
    };
    const isReusable = (result: JinjaData | Failure) => !(result instanceof Failure && result.isTransient);
    return share(this.#templateResults, template, host, trace, run, isReusable).result;
  }

  #run(template: InventoryTemplate, host: InventoryHost, trace: Trace): JinjaData | Failure {
    if (template.origin.isUntrusted) return new Failure(untrustedJinjaReason);
    if (this.#running.some((one) => one.template === template && one.host === host))
      return new Failure("refers to itself in a recursive loop", true);
    if (this.#running.length >= maxDepth)
      return new Failure(`ends a chain of more than ${maxDepth} variables`, true);
    // Any part of a vaulted template may be a secret, such as a password that happens to contain braces.
    const describe = (reason: string): string =>
      template.origin.isVaulted
        ? "cannot be evaluated. The reason is not shown, because the file is encrypted"
        : reason;
    this.#running.push({ template, host });
    try {
      const result = evaluateString(template.text, {
        ...restrictFiles(splitLocation(template.origin.location), [this.#options.playbookDirectory]),
        variables: (name) => {
          if (host.has(name) || !isJinjaGlobal(name)) return this.#read(name, host, trace, trace);
          // Another host may have a variable with the name of this function, such as `namespace`.
          trace.reads.set(name, host.getDefinition(name));
          return undefined;
        },
      });
      if (result === omit || containsNonFinite(result))
        return new Failure("has a result that HCL cannot represent");
      return result as JinjaData;
    } catch (error) {
      if (error instanceof Failure)
        return error.source || !error.reason ? error : new Failure(describe(error.reason), error.isTransient);
      if (!(error instanceof JinjaError)) throw error;
      const reason =
        trace.isSecret && error.kind !== "unsupported"
          ? "The reason is not shown, because it uses a secret"
          : error.reason;
      const text = describe(`cannot be evaluated. ${reason.replace(/\.$/, "")}`);
      // A nested evaluation shares the limits of the outermost one.
      const failure = new Failure(text, error.kind === "limit");
      if (error.kind === "limit" && this.#running.length === 1) this.#tooExpensive.set(template, failure);
      return failure;
    } finally {
      this.#running.pop();
    }
  }

  /**
   * Returns a variable for Jinja.
   *
   * @param trace receives the reads
   * @param outer the trace of the running template, which receives the sensitivity
   */
  #read(name: string, host: InventoryHost, trace: Trace, outer: Trace): JinjaValue {
    trace.reads.set(name, host.getDefinition(name));
    if (name === "hostvars") return this.#createHostvars(outer);
    const value = host.get(name);
    const reason = value === undefined ? "the inventory does not define" : this.#options.findDeferral(name);
    if (value !== undefined && reason === undefined) {
      outer.isSecret ||= secretVariables.includes(name);
      return this.#toJinja(value, host, trace, outer);
    }
    if (host.hasSkippedFile && this.#options.isPreview) throw new Failure();
    const subject = outer.isSecret ? "a variable that" : `"${name}", which`;
    throw new Failure(`needs ${subject} ${reason}`);
  }

  /** The variables of a named host are the same for all readers, so they are not recorded as inputs. */
  #createHostvars(outer: Trace): LazyMapping {
    const listVariables = (): never => {
      throw new Failure("lists the variables of a host, which include its facts");
    };
    return new LazyMapping(
      () => this.#hosts.keys(),
      (hostName) => {
        const host = typeof hostName === "string" ? this.#hosts.get(hostName) : undefined;
        if (host === undefined && isImplicitLocalhost(hostName))
          throw new Failure("needs the implicit localhost");
        return (
          host &&
          new LazyMapping(listVariables, (name) => this.#read(String(name), host, createTrace(), outer))
        );
      },
    );
  }

  #toJinja(value: InventoryValue, host: InventoryHost, trace: Trace, outer: Trace): JinjaValue {
    if (value === encrypted)
      throw new Failure(this.#options.isPreview ? undefined : "needs a value that skip_vaulted skips");
    if (typeof value !== "object" || value === null) return value;
    if (value instanceof SpelledNumber) return value.value;
    if (value instanceof InventoryTemplate) {
      const result = this.#render(value, host, trace);
      outer.isSecret ||= trace.isSecret;
      if (result instanceof Failure) throw result;
      return result;
    }
    const convert = (child: InventoryValue): JinjaValue => this.#toJinja(child, host, trace, outer);
    if (value instanceof Secret) {
      outer.isSecret = true;
      return convert(value.value);
    }
    const isConstant = !needsEvaluation(value) && !containsSecret(value);
    const converted = this.#constants.get(value) ?? convertCollection(value, convert, isConstant);
    if (isConstant) this.#constants.set(value, converted);
    return converted;
  }
}

/** A dictionary is lazy, so that one entry can use another, and so that only the entries that are read count. */
function convertCollection(
  value: readonly InventoryValue[] | ReadonlyMap<InventoryScalar, InventoryValue>,
  convert: (child: InventoryValue) => JinjaValue,
  isConstant: boolean,
): JinjaValue {
  if (!("get" in value)) return value.map(convert);
  const entries = [...value].map(
    ([key, child]) => [key instanceof SpelledNumber ? key.value : key, child] as const,
  );
  if (isConstant) return new Map(entries.map(([key, child]) => [key, convert(child)]));
  const children = new Map(entries);
  return new LazyMapping(
    () => children.keys(),
    (key) => (children.has(key) ? convert(children.get(key)!) : undefined),
  );
}

const createTrace = (): Trace => ({ reads: new Map(), isSecret: false });

/** Returns the shared outcome for a host, or computes it. In both cases, its inputs are added to `trace`. */
function share<T>(
  cache: Map<object, CachedResults<Outcome<T>>>,
  key: object,
  host: InventoryHost,
  trace: Trace | undefined,
  compute: (trace: Trace) => T,
  isReusable: (result: T) => boolean = () => true,
): Outcome<T> {
  const results = cache.getOrInsertComputed(key, () => new CachedResults());
  let outcome = results.find((name) => host.getDefinition(name));
  if (outcome === undefined) {
    const own = createTrace();
    const result = compute(own);
    outcome = { ...own, result };
    if (isReusable(result)) results.add(own.reads, outcome);
  }
  if (trace !== undefined) {
    for (const [name, definition] of outcome.reads) trace.reads.set(name, definition);
    trace.isSecret ||= outcome.isSecret;
  }
  return outcome;
}

const containsNonFinite = createSearch((value) => typeof value === "number" && !Number.isFinite(value));

const isImplicitLocalhost = (name: unknown): boolean =>
  name === "localhost" || name === "127.0.0.1" || name === "::1";

/** Checks whether a name is a function such as `range` or `lookup`, which the scanner does not list as a variable. */
const isJinjaGlobal = (name: string): boolean =>
  /^[a-z]+$/.test(name) && scanString(`{{ ${name} }}`).variables.length === 0;
