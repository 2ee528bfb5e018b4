/**
 * @module Evaluates each host-independent setting of a step once, and each host's login once for all steps.
 *
 * Use it only during planning. Impure functions such as `uuid()` then return unknown values, and the resources that a
 * step refers to are complete before its first instance is evaluated.
 */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isCachingEnabled } from "../../../values/caching/caching-switch.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { memoize } from "../../../values/memoize.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedResource } from "../load-configuration.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { InstanceBindings } from "../names/instance-bindings.ts";
import type { ScopeFactory } from "../names/scope-factory.ts";
import type { BlockBodyDecoder } from "./body-decoder.ts";
import type { AttributeEvaluator } from "./repeated-blocks.ts";
import type { RecordedResourceReference } from "./resource-values.ts";

/** A value that was evaluated without diagnostics, and the resources that its evaluation read. */
interface Evaluation {
  readonly value: Value;
  readonly accesses: readonly RecordedResourceReference[];
}

/** The logins that one expression has in one module, by `each.value`. */
type Logins = WeakMap<Value, { readonly key: Value["data"]; readonly login: Value }>;

/** The cached results of one resource. */
interface SharedFields {
  /** The evaluation of each field by its position, or `varies` if it has to be evaluated for each instance. */
  readonly fields: (Evaluation | "varies" | undefined)[];
  readonly logins: Logins | undefined;
}

/** The reference prefixes whose values differ between the instances of a resource. */
const instanceRoots = new Set(["each", "count", "self"]);

/** Checks whether a cached value contains a mark. */
const isMarked = memoize(containsAnyMark);

/** Checks whether an evaluated configuration contains a mark, without searching its login again. */
export function hasMarkedSetting(config: Value): boolean {
  const fields = getFields(config)!;
  const login = fields.get("ssh");
  for (const value of fields.values())
    if (value === login ? isMarked(value) : containsAnyMark(value)) return true;
  return false;
}

/** Evaluates the bodies of resources in the scopes of one plan. */
export class CachingEvaluator {
  readonly #scopes: ScopeFactory;
  readonly #getLogins = memoize((_: ModuleInstance) => new Map<string, Logins>());
  readonly #getShared = memoize(({ decoder, module }: LoadedResource): SharedFields => {
    const ssh = decoder.blocks.get("ssh");
    if (ssh === undefined) return { fields: [], logins: undefined };
    const [bySyntax, syntax] = [this.#getLogins(module), formatSyntax(ssh)];
    return { fields: [], logins: bySyntax.getOrInsertComputed(syntax, () => new WeakMap()) };
  });

  constructor(scopes: ScopeFactory) {
    this.#scopes = scopes;
  }

  /**
   * Returns the same value as `loaded.decoder.decode`, with the same diagnostics and accesses.
   *
   * @param internLogin may replace an `ssh` block that has no marks with an equal one
   */
  decode(
    loaded: LoadedResource,
    self: InstanceBindings,
    accesses: RecordedResourceReference[],
    report: DiagnosticCallback,
    internLogin: (login: Value) => Value,
  ): Value {
    const scope = this.#scopes.scope(self, accesses, loaded.module);
    if (!isCachingEnabled()) return loaded.decoder.decode(scope, report);
    const { fields, logins } = this.#getShared(loaded);
    return loaded.decoder.decodeFields((name, read, position) => {
      if (name === "ssh" && logins !== undefined) {
        const login = this.decodeLogin(loaded, self, accesses, report);
        return isMarked(login) ? login : internLogin(login);
      }
      const known = fields[position];
      if (known === "varies") return read(scope, report);
      if (known !== undefined) {
        for (const access of known.accesses) accesses.push(access);
        return known.value;
      }
      const start = accesses.length;
      const { value, isCacheable } = readTracked(read, scope, report);
      fields[position] = isCacheable ? { value, accesses: accesses.slice(start) } : "varies";
      return value;
    });
  }

  /** Evaluates the `ssh` block of a resource that has one. Steps with the same login expressions share the result. */
  decodeLogin(
    loaded: LoadedResource,
    self: InstanceBindings,
    accesses: RecordedResourceReference[],
    report: DiagnosticCallback,
  ): Value {
    const { each } = self;
    const logins = each && isCachingEnabled() ? this.#getShared(loaded).logins : undefined;
    const known = each && logins?.get(each.value);
    if (known !== undefined && known.key === each?.key.data) return known.login;
    const start = accesses.length;
    let isClean = true;
    const scope = this.#scopes.scope(self, accesses, loaded.module);
    const login = loaded.decoder.blocks.get("ssh")!.decode(scope, (diagnostic) => {
      isClean = false;
      report(diagnostic);
    });
    if (each && isClean && accesses.length === start) logins?.set(each.value, { key: each.key.data, login });
    return login;
  }
}

/** Evaluates a field. An evaluation that has not read the instance takes the same course for every other instance. */
function readTracked(read: AttributeEvaluator, scope: Scope, report: DiagnosticCallback) {
  let isCacheable = true;
  const resolve: Scope["resolve"] = (root, steps) => {
    isCacheable &&= !instanceRoots.has(root);
    return scope.resolve?.(root, steps);
  };
  const value = read({ ...scope, resolve }, (diagnostic) => {
    isCacheable = false;
    report(diagnostic);
  });
  return { value, isCacheable };
}

/** Serialises the syntax of a block without its source positions. */
const formatSyntax = ({ syntax }: BlockBodyDecoder): string =>
  JSON.stringify(syntax, (name, value: unknown) =>
    name === "file" || name === "start" || name === "end" ? undefined : value,
  );
