/**
 * @module Validates each host in a circuit's `hosts` argument. An invalid value is reported once, where the host is
 * defined, instead of once for every step.
 */

import type { NamedExpression } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { findClosestName, suggestName } from "../../../diagnostics/suggestions.ts";
import { unevaluatedVariableError } from "../../../diagnostics/unevaluated-variable.ts";
import {
  checkHost,
  type HostProblemReporter,
  hostSettings,
  invalidHostNameError,
  isHostName,
  loginInputFromValue,
  sensitiveHostsError,
  type UnvalidatedSshSettingValue,
} from "../../../host/login/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { findReferences } from "../../../lang/eval/references.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { containsMark, unmark, unmarkDeep } from "../../../values/marks.ts";
import { isElements, isWhollyFinite, isWhollyKnown } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import {
  type AttributeSchema,
  type BlockSchema,
  hideValues,
  showValues,
} from "../../../values/schema/schema.ts";
import { describeUnevaluated, isUnevaluated } from "../../../values/unevaluated-value.ts";
import { isMarked, isNull, type Value } from "../../../values/value.ts";
import { createHostRanges, type HostSourceRanges } from "./host-source-ranges.ts";

export interface HostValidationInput {
  /** The expression in the `hosts` argument of a `circuit` block, before the compiler rewrites it. */
  readonly hosts: Expression;
  readonly locals: ReadonlyMap<string, NamedExpression>;
  readonly scope: Scope;
  /** A scope in which input variables have their original values, including attributes that type conversion drops. */
  readonly rawScope: Scope;
  /** The schema of the `ssh` block. */
  readonly ssh: BlockSchema;
}

export interface HostValidationResult {
  /** The diagnostics from evaluating the `hosts` expression. */
  readonly unevaluated: readonly Diagnostic[];
  /** The errors for invalid host names and settings. */
  readonly problems: readonly Diagnostic[];
  /** The names of the settings that failed validation, such as `port`, keyed by host name. */
  readonly unusable: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Evaluates a circuit's `hosts` expression and validates the name and settings of every host. */
export function checkHosts({
  hosts,
  locals,
  scope,
  rawScope: given,
  ssh,
}: HostValidationInput): HostValidationResult {
  const { value, diagnostics } = evaluate(hosts, scope);
  // The compiler only inspects the source text, so it misses a `hosts` value that becomes sensitive during evaluation.
  if (isMarked(value, "sensitive"))
    return {
      unevaluated: diagnostics,
      problems: [sensitiveHostsError({ range: hosts })],
      unusable: new Map(),
    };
  // The positions in a list would become the names, so removing one host would rename the others.
  if (isElements(value.data) && value.type.kind !== "set" && value.data.length > 0)
    return { unevaluated: diagnostics, problems: [hostListError(hosts)], unusable: new Map() };
  const reader = new HostValidator(createHostRanges(hosts, locals), ssh);
  const entries = knownEntries(value);
  // Only the conversion of a variable can drop a setting.
  const rawEntries =
    findReferences(hosts).length === 0 ? undefined : knownEntries(evaluate(hosts, given).value);
  for (const [name, host] of entries ?? []) {
    reader.read(name, host);
    const before = rawEntries?.get(name);
    if (before !== undefined && before !== host) reader.compare(name, host, before);
  }
  return { unevaluated: diagnostics, problems: reader.problems, unusable: reader.unusable };
}

const hostListError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-hosts",
    '"hosts" must be a map, not a list',
    "The keys of the map are the names of the hosts. To convert a list of addresses, use { for address in LIST : address => address }.",
    { range },
  );

/**
 * Returns the entries of a map or object. Returns undefined for any other type or an unknown value, which `for_each`
 * evaluation reports later.
 */
function knownEntries(value: Value): ReadonlyMap<string, Value> | undefined {
  const { data } = unmark(value);
  return isEntries(data) ? data : undefined;
}

class HostValidator {
  readonly problems: Diagnostic[] = [];
  readonly unusable = new Map<string, Set<string>>();
  readonly #ranges: HostSourceRanges;
  readonly #ssh: BlockSchema;

  constructor(ranges: HostSourceRanges, ssh: BlockSchema) {
    this.#ranges = ranges;
    this.#ssh = ssh;
  }

  read(name: string, given: Value): void {
    if (!isHostName(name))
      this.problems.push(invalidHostNameError(name, { range: this.#ranges.name(name), host: name }));
    const host = unmark(given);
    // An inventory returns an unevaluated connection variable as the address.
    const address = isEntries(host.data) ? host.data.get("address") : undefined;
    if (address !== undefined && isUnevaluated(address)) {
      this.problems.push(
        unevaluatedVariableError(describeUnevaluated(address), this.#location(name, "address")),
      );
      this.#markUnusable(name, "address");
      return;
    }
    const found: Diagnostic[] = [];
    const report: HostProblemReporter = (problem, setting) => {
      const { range } = problem;
      found.push({ ...problem, ...this.#location(name, setting), ...(range && { range }) });
    };
    for (const setting of checkHost(this.#withRanges(name, host), report, name))
      this.#markUnusable(name, setting);
    if (isEntries(host.data)) this.#readSettings(name, host.data);
    else if (typeof host.data === "string") this.#readSettings(name, new Map([["address", given]]));
    this.problems.push(...found);
  }

  /** Attaches source locations to a host's SSH settings, so that validation errors can point to the invalid setting. */
  #withRanges(name: string, host: Value): UnvalidatedSshSettingValue {
    const whole = loginInputFromValue(host, this.#ranges.value(name));
    if (!isEntries(host.data)) return whole;
    const entries = [...host.data].map(([setting, value]) => ({
      name: setting,
      nameRange: this.#ranges.settingName(name, setting),
      value: loginInputFromValue(value, this.#ranges.setting(name, setting)),
    }));
    return { ...whole, entries };
  }

  /**
   * Reports host settings that are lost because the input variable's type does not declare them. Likely misspellings of
   * a setting are reported too.
   */
  compare(name: string, host: Value, before: Value): void {
    const [converted, given] = [knownEntries(host), knownEntries(before)];
    if (converted === undefined || given === undefined) return;
    for (const setting of given.keys()) {
      if (converted.has(setting) || isNull(given.get(setting)!)) continue;
      const near = findClosestName(setting, hostSettings);
      const known = hostSettings.includes(setting);
      if (!known && near === undefined) continue;
      this.problems.push(
        errorDiagnostic(
          known ? "host-setting-dropped" : "unsupported-argument",
          known
            ? `Host setting ${quoted(setting)} dropped by type conversion`
            : `Unknown setting ${quoted(setting)}`,
          known
            ? `The host is defined in a variable whose type does not declare this attribute, so the value is discarded. Add ${setting} = optional(…) to the variable's type.`
            : `Hosts have no setting with this name. The value is discarded because the host is defined in a variable whose type does not declare this attribute. ${suggestName(near!)}`,
          { ...this.#location(name, setting), range: this.#ranges.settingName(name, setting) },
        ),
      );
    }
  }

  #readSettings(name: string, settings: ReadonlyMap<string, Value>): void {
    const { attributes, blocks } = this.#ssh;
    for (const [setting, value] of settings) {
      if (!hostSettings.includes(setting) || this.unusable.get(name)?.has(setting)) continue;
      if (Object.hasOwn(attributes, setting)) this.#readSetting(name, setting, attributes[setting]!, value);
      else if (blocks[setting]?.repeated) this.#readBlocks(name, setting, blocks[setting], value);
    }
  }

  /** Validates a list of objects against the schema of a repeatable block. */
  #readBlocks(name: string, setting: string, { attributes }: BlockSchema, given: Value): void {
    const { data } = unmark(given);
    if (!isElements(data)) return;
    for (const [index, element] of data.entries()) {
      for (const [inner, value] of knownEntries(element) ?? []) {
        if (Object.hasOwn(attributes, inner))
          this.#readSetting(name, setting, attributes[inner]!, value, `${setting}[${index}].${inner}`);
      }
    }
  }

  /** Validates one setting against its schema. `displayName` is the name that error messages use for the setting. */
  #readSetting(
    name: string,
    setting: string,
    schema: AttributeSchema,
    given: Value,
    displayName = setting,
  ): void {
    const { value } = unmarkDeep(given);
    const fail = (code: string, summary: string, detail: string): void => {
      this.problems.push(errorDiagnostic(code, summary, detail, this.#location(name, setting)));
      this.#markUnusable(name, setting);
    };
    const converted = convert(value, schema.type);
    if (isConversionError(converted)) {
      fail(
        "incorrect-value-type",
        `Incorrect value type for "${displayName}"`,
        `Inappropriate value for "${displayName}": ${converted.error}.`,
      );
      return;
    }
    if (!isWhollyFinite(converted.value)) {
      fail("invalid-value", "Invalid value", `${displayName} must be a finite number, not infinity.`);
      return;
    }
    if (schema.check === undefined || isNull(value) || !isWhollyKnown(converted.value)) return;
    const report = containsMark(given, "sensitive") ? hideValues : showValues;
    const problem = schema.check(toPlain(converted.value), report);
    if (problem !== undefined) fail("invalid-value", "Invalid value", `${displayName} ${problem}.`);
  }

  /**
   * Returns the source location for an error about a host or one of its settings. The host name alone is not enough,
   * because several `hosts` arguments can define the same name.
   */
  #location(name: string, setting?: string) {
    return setting === undefined
      ? { range: this.#ranges.value(name), host: name, attribute: [] }
      : { range: this.#ranges.setting(name, setting), host: name, attribute: at(setting) };
  }

  #markUnusable(name: string, setting: string): void {
    this.unusable.getOrInsertComputed(name, () => new Set()).add(setting);
  }
}
