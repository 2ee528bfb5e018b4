/**
 * @module Computes a digest of the inputs of each setting that depends on an encrypted file: the expressions, the
 * templates, the public values and the ciphertexts. It needs no key, so an apply and a plan with `-untrusted` get the
 * same digest unless an input has changed. No secret enters a digest, so none can be learned or guessed from it.
 */

import { literalKey } from "../../../compiler/index.ts";
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createInnerScope, type Scope } from "../../../lang/eval/scope.ts";
import {
  forEachSubexpression,
  type LoopVariableNames,
  noBoundNames,
} from "../../../lang/hcl/subexpressions.ts";
import type {
  Expression,
  ForExpression,
  FunctionCall,
  ObjectExpression,
} from "../../../lang/hcl/syntax-tree.ts";
import { type EncryptedFileFormat, encryptedFileFormats, readCiphertext } from "../../../secrets/index.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { memoize } from "../../../values/memoize.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import { toDirectLookups } from "../hosts/optimize-step-references.ts";
import type { LoadedConfiguration, LoadedResource } from "../load-configuration.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { InstanceBindings } from "../names/instance-bindings.ts";
import { cachedReferences } from "../names/reference-index.ts";
import type { ScopeFactory } from "../names/scope-factory.ts";
import {
  createCiphertextTest,
  findEphemeralFile,
  findVariableCiphertext,
  mayUseCiphertexts,
} from "./encrypted-expressions.ts";
import {
  ciphertextInputs,
  combineInputs,
  convertInputs,
  hashSyntax,
  type Inputs,
  isPublic,
  selectInputs,
  unknownInputs,
  valueInputs,
} from "./input-digest.ts";
import { hclTemplateInputs, jinjaTemplateInputs, readsEnvironment } from "./template-inputs.ts";

/** The context of an expression. */
interface Place {
  readonly module: ModuleInstance;
  readonly scope: Scope;
  /** The variables of the enclosing loops that have no value in `scope`. */
  readonly loopNames: LoopVariableNames;
}

/** Traces the settings of instances to their inputs. An operation that it does not recognise depends on all its operands. */
export class InputTracer {
  readonly #loaded: LoadedConfiguration;
  readonly #scopes: ScopeFactory;
  readonly #isEncrypted: ReturnType<typeof createCiphertextTest>;
  readonly #getNamedInputs = memoize((_module: ModuleInstance) => new Map<string, Inputs>());
  readonly #files = new Map<string, Inputs>();

  /** Returns undefined for a configuration without encrypted files. */
  static create(loaded: LoadedConfiguration, scopes: ScopeFactory): InputTracer | undefined {
    return mayUseCiphertexts(loaded) ? new InputTracer(loaded, scopes) : undefined;
  }

  private constructor(loaded: LoadedConfiguration, scopes: ScopeFactory) {
    this.#loaded = loaded;
    this.#scopes = scopes;
    this.#isEncrypted = createCiphertextTest(loaded);
  }

  /** Returns the digests by setting. A setting is omitted if it uses no encrypted file, or if one of its inputs is unknown. */
  digestSettings({ resource, module }: LoadedResource, self: InstanceBindings): ReadonlyMap<string, string> {
    const digests = new Map<string, string>();
    for (const item of resource.body.items) {
      if (item.kind !== "attribute" || item.name === "ssh") continue;
      if (!this.#isEncrypted(item.expression, module)) continue;
      const digest = this.#trace(item.expression, this.#enter(module, self)).digest();
      if (digest !== undefined) digests.set(item.name, digest);
    }
    return digests;
  }

  #enter(module: ModuleInstance, self: InstanceBindings = {}): Place {
    return { module, scope: this.#scopes.scope(self, [], module), loopNames: noBoundNames };
  }

  #trace(expression: Expression, place: Place): Inputs {
    if (this.#canEvaluate(expression, place)) return valueInputs(this.#evaluate(expression, place));
    switch (expression.kind) {
      case "variable":
        // The loop has already contributed its collection.
        return place.loopNames.has(expression.name) ? combineInputs("loop", () => []) : unknownInputs;
      case "attributeAccess":
        return (
          this.#traceReference(expression, place) ??
          selectInputs(this.#trace(expression.object, place), expression.name)
        );
      case "index": {
        const key = this.#evaluateString(expression.key, place);
        if (key === undefined) return this.#traceOperands(expression, place);
        return selectInputs(this.#trace(expression.collection, place), key);
      }
      case "parentheses":
        return this.#trace(expression.inner, place);
      case "meant":
        return this.#trace(expression.meaning, place);
      case "object":
        return {
          ...this.#traceOperands(expression, place),
          find: (key) => this.#findItem(expression, key, place),
        };
      case "for":
        return {
          ...this.#traceOperands(expression, place),
          find: (key) => this.#findEntry(expression, key, place),
        };
      case "call":
        return this.#traceCall(expression, place);
      default:
        return this.#traceOperands(expression, place);
    }
  }

  #traceOperands(expression: Expression, place: Place): Inputs {
    return combineInputs(hashSyntax(expression), () => {
      const operands: Inputs[] = [];
      forEachSubexpression(expression, place.loopNames, (operand, loopNames) => {
        operands.push(this.#trace(operand, { ...place, loopNames }));
      });
      return operands;
    });
  }

  /** Traces `local.NAME`, `var.NAME` or `ephemeral.TYPE.NAME`, and returns undefined for any other attribute. */
  #traceReference(
    { object, name }: Extract<Expression, { kind: "attributeAccess" }>,
    { module, scope, loopNames }: Place,
  ): Inputs | undefined {
    const isRoot = (root: Expression, expected: string): boolean =>
      root.kind === "variable" &&
      root.name === expected &&
      !loopNames.has(expected) &&
      scope.lookup(expected) === undefined;
    const remember = (address: string, trace: () => Inputs): Inputs =>
      this.#getNamedInputs(module).getOrInsertComputed(address, trace);
    if (isRoot(object, "var")) return remember(`var.${name}`, () => this.#traceVariable(name, module));
    if (isRoot(object, "local")) return remember(`local.${name}`, () => this.#traceLocal(name, module));
    if (object.kind !== "attributeAccess" || !isRoot(object.object, "ephemeral")) return undefined;
    return this.#traceEphemeral(object.name, name, module);
  }

  #traceLocal(name: string, module: ModuleInstance): Inputs {
    return this.#trace(module.configuration.locals.get(name)!.expression, this.#enter(module));
  }

  #traceVariable(name: string, { caller, configuration }: ModuleInstance): Inputs {
    const variable = configuration.variables.get(name)!;
    const given = caller
      ? this.#trace(caller.call.inputs.get(name)!, this.#enter(caller.module, caller.self))
      : ciphertextInputs(findVariableCiphertext(this.#loaded, name));
    const declaration = [variable.type, variable.default].map((part) => part && hashSyntax(part));
    return convertInputs(JSON.stringify([...declaration, variable.nullable]), given);
  }

  #traceEphemeral(type: string, name: string, module: ModuleInstance): Inputs {
    const place = this.#enter(module);
    const { format, path, encoding } = findEphemeralFile(module, type, name)!;
    const method = encoding === undefined ? "text" : this.#evaluateString(encoding, place);
    if (method === undefined) return unknownInputs;
    const content = convertInputs(`${type} ${method}`, this.#traceFile(format, path, place));
    return { ...unknownInputs, find: (key) => (key === "data" || key === "content" ? content : undefined) };
  }

  #traceFile(format: EncryptedFileFormat, expression: Expression | undefined, place: Place): Inputs {
    const path = this.#evaluateString(expression, place);
    if (path === undefined) return unknownInputs;
    return this.#files.getOrInsertComputed(`${format} ${path}`, () =>
      ciphertextInputs(readCiphertext(format, path, this.#loaded.configuration.directory)),
    );
  }

  #traceCall(call: FunctionCall, place: Place): Inputs {
    const { name, args, expandFinal } = call;
    if (expandFinal) return readsEnvironment(name) ? unknownInputs : this.#traceOperands(call, place);
    const format = encryptedFileFormats.get(name);
    if (format !== undefined) return convertInputs(name, this.#traceFile(format, args[0], place));
    if ((name === "sensitive" || name === "nonsensitive") && args.length === 1)
      return convertInputs(name, this.#trace(args[0]!, place));
    if (name === "templatefile" && args.length === 2) {
      const text = this.#evaluateString({ ...call, name: "file", args: [args[0]!] }, place);
      return text === undefined ? unknownInputs : hclTemplateInputs(text, this.#trace(args[1]!, place));
    }
    if (name === "provider::conn3x::jinja") return this.#traceJinja(call, place);
    return readsEnvironment(name) ? unknownInputs : this.#traceOperands(call, place);
  }

  #traceJinja(call: FunctionCall, place: Place): Inputs {
    const [source, , optionsArgument] = call.args;
    const path = this.#evaluateString(source, place);
    const options = optionsArgument && this.#evaluate(optionsArgument, place);
    if (path === undefined) return unknownInputs;
    if (optionsArgument !== undefined && (options === undefined || !isPublic(options))) return unknownInputs;
    const files = jinjaTemplateInputs(path, options, this.#loaded.configuration.directory);
    return combineInputs("jinja", () => [files, this.#traceOperands(call, place)]);
  }

  #findItem({ items }: ObjectExpression, key: string, place: Place): Inputs | undefined {
    const names = items.map((item) => literalKey(item.key));
    const item = names.includes(undefined) ? undefined : items[names.lastIndexOf(key)];
    return item && this.#trace(item.value, place);
  }

  /** Traces one entry of `{ for name, item in PUBLIC : name => … }`, which is the form of a value that differs by host. */
  #findEntry(loop: ForExpression, key: string, place: Place): Inputs | undefined {
    const { keyName, valueName } = loop;
    const keepsKeys = loop.key?.kind === "variable" && loop.key.name === keyName;
    if (!keepsKeys || loop.condition !== undefined || loop.grouped) return undefined;
    if (place.loopNames.size > 0) return undefined;
    const collection = this.#evaluate(loop.collection, place);
    const item = collection && isEntries(collection.data) ? collection.data.get(key) : undefined;
    if (item === undefined || collection!.marks?.size) return undefined;
    const bindings = new Map([
      [keyName!, stringValue(key)],
      [valueName, item],
    ]);
    return this.#trace(loop.value, { ...place, scope: createInnerScope(place.scope, bindings) });
  }

  #canEvaluate(expression: Expression, { module, loopNames }: Place): boolean {
    if (this.#isEncrypted(expression, module)) return false;
    return !cachedReferences(expression).some(({ root }) => loopNames.has(root));
  }

  /** Returns the value of an expression that uses no encrypted file, or undefined if it does or has an error. */
  #evaluate(expression: Expression, place: Place): Value | undefined {
    if (!this.#canEvaluate(expression, place)) return undefined;
    const { value, diagnostics } = evaluate(toDirectLookups(expression), place.scope);
    return hasErrors(diagnostics) ? undefined : value;
  }

  #evaluateString(expression: Expression | undefined, place: Place): string | undefined {
    const value = expression && this.#evaluate(expression, place);
    return typeof value?.data === "string" && !containsAnyMark(value) ? value.data : undefined;
  }
}
