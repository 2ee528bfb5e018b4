/**
 * @module Reads the `encryption` blocks and `TF_ENCRYPTION`, and merges them without evaluating any key.
 * Source: https://opentofu.org/docs/language/state/encryption/
 */
import { literalString, parseJsonBlockBody } from "../../compiler/index.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { SourceFile, type SourceRange } from "../../diagnostics/source.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { findReferences } from "../../lang/eval/references.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import {
  type Attribute,
  type Block,
  type Expression,
  findAttribute,
  type HclBody,
} from "../../lang/hcl/syntax-tree.ts";
import { invalidSettingsError, settingsVariable, throwFirstError } from "./encryption-error.ts";

/** A `key_provider` or `method` block. */
export interface Declaration {
  /** The reference to the block, such as `key_provider.pbkdf2.main`. */
  readonly address: string;
  readonly type: string;
  readonly range: SourceRange;
  /** The name under which a key provider's metadata is stored: its `encrypted_metadata_alias`, or its address. */
  readonly metadataName: string;
  readonly attributes: ReadonlyMap<string, Attribute>;
}

/** A `state` or `plan` block, or a block in `remote_state_data_sources`. */
export interface Target {
  readonly range: SourceRange;
  readonly isEnforced: boolean;
  readonly method: Expression | undefined;
  /** The methods of the nested `fallback` blocks, outermost first. */
  readonly fallbacks: readonly Expression[];
}

export interface EncryptionSettings {
  /** The key providers and methods by address. */
  readonly declarations: ReadonlyMap<string, Declaration>;
  readonly state?: Target | undefined;
  readonly plan?: Target | undefined;
  /** The `default` block of `remote_state_data_sources`. */
  readonly remoteDefault?: Target | undefined;
  /** The `remote_state_data_source` blocks by label. */
  readonly remoteStates?: ReadonlyMap<string, Target>;
}

const aliasName = "encrypted_metadata_alias";

/** The arguments of each type of key provider and method that the embedded engine supports. */
const argumentNames: Readonly<Record<string, readonly string[]>> = {
  "key_provider.pbkdf2": ["passphrase", "chain", "key_length", "iterations", "salt_length", "hash_function"],
  "key_provider.external": ["command"],
  "key_provider.openbao": ["key_name", "address", "token", "key_length", "transit_engine_path"],
  "method.aes_gcm": ["keys", "aad"],
  "method.unencrypted": [],
};

/** Returns a sentence that explains why the embedded engine cannot use a block, or undefined if it can. */
export function explainUnsupportedType({ address, type }: Declaration): string | undefined {
  if (address.slice(0, address.lastIndexOf(".")) in argumentNames) return undefined;
  return address.startsWith("method.")
    ? `The embedded engine supports the encryption methods aes_gcm and unencrypted, but not ${quoted(type)}.`
    : `The embedded engine supports the key providers pbkdf2, external and openbao, but not ${quoted(type)}.`;
}

/**
 * Merges the blocks and then the variable, argument by argument. A later source cannot turn `enforced` off.
 *
 * @param blocks the `encryption` blocks, with those of override files last
 * @param variable the value of `TF_ENCRYPTION` in HCL or JSON syntax. A blank value is ignored.
 * @throws EncryptionError
 */
export function readEncryptionSettings(blocks: readonly Block[], variable = ""): EncryptionSettings {
  const bodies = blocks.map(({ body }) => body);
  if (variable.trim() !== "") bodies.push(parseVariable(variable));
  return bodies.map(readBody).reduce(mergeSettings, { declarations: new Map() });
}

function parseVariable(text: string): HclBody {
  const file = new SourceFile(settingsVariable, text, 0, "values");
  const { body, diagnostics } = text.trimStart().startsWith("{")
    ? parseJsonBlockBody(file, ["terraform", "encryption"])
    : parseFile(file);
  throwFirstError(diagnostics);
  return body;
}

function readBody(body: HclBody): EncryptionSettings {
  checkItems(
    body,
    "encryption",
    [],
    ["key_provider", "method", "state", "plan", "remote_state_data_sources"],
  );
  const declarations = new Map<string, Declaration>();
  for (const block of [...listBlocks(body, "key_provider"), ...listBlocks(body, "method")]) {
    const declaration = readDeclaration(block);
    if (declarations.has(declaration.address))
      throw invalidSettingsError(block.header, `${declaration.address} is declared twice. Remove one block.`);
    declarations.set(declaration.address, declaration);
  }
  return {
    declarations,
    state: readSingleTarget(body, "state"),
    plan: readSingleTarget(body, "plan"),
    ...readRemoteStateTargets(body),
  };
}

function readRemoteStateTargets(parent: HclBody): Pick<EncryptionSettings, "remoteDefault" | "remoteStates"> {
  const block = findSingleBlock(parent, "remote_state_data_sources");
  if (block === undefined) return {};
  checkItems(block.body, block.type, [], ["default", "remote_state_data_source"]);
  const named = listBlocks(block.body, "remote_state_data_source");
  return {
    remoteDefault: readSingleTarget(block.body, "default"),
    remoteStates: new Map(named.map((one) => [one.labels[0]?.value ?? "", readTarget(one)])),
  };
}

/**
 * Returns the block that applies to an instance of `terraform_remote_state`. As in OpenTofu, the label for
 * `module.a.data.terraform_remote_state.b[0]` is `a.b[0]`.
 */
export const findRemoteStateTarget = (
  { remoteStates, remoteDefault }: EncryptionSettings,
  address: string,
): Target | undefined =>
  remoteStates?.get(address.replace("data.terraform_remote_state.", "").replace(/^module\./, "")) ??
  remoteDefault;

const listBlocks = ({ items }: HclBody, type: string): readonly Block[] =>
  items.filter((item): item is Block => item.kind === "block" && item.type === type);

function findSingleBlock(body: HclBody, type: string): Block | undefined {
  const [block, second] = listBlocks(body, type);
  if (second !== undefined)
    throw invalidSettingsError(second.header, `Only one ${type} block is allowed here.`);
  if (block?.labels.length) throw invalidSettingsError(block.header, `A ${type} block has no labels.`);
  return block;
}

function checkItems(body: HclBody, owner: string, attributes: readonly string[], blocks: readonly string[]) {
  const [gap] = body.gaps ?? [];
  if (gap !== undefined)
    throw invalidSettingsError(
      gap,
      `The ${owner} block has a syntax error. Run "conn3x validate" for details.`,
    );
  for (const item of body.items) {
    const [noun, name, range, allowed] =
      item.kind === "block"
        ? ["block", item.type, item.typeRange, blocks]
        : ["argument", item.name, item.nameRange, attributes];
    if (allowed.includes(name)) continue;
    const detail = `The ${owner} block does not support the ${noun} ${quoted(name)}.${didYouMean(name, allowed)}`;
    throw invalidSettingsError(range, detail);
  }
}

function readDeclaration({ type: kind, labels, header, body }: Block): Declaration {
  const names = labels.map(({ value }) => value);
  if (names.length !== 2 || !names.every((name) => /^[\w-]+$/.test(name)))
    throw invalidSettingsError(
      header,
      `The block must have the form ${kind} "TYPE" "NAME" { … }. The labels may contain letters, digits, underscores and hyphens.`,
    );
  const [type = ""] = names;
  const address = [kind, ...names].join(".");
  const allowed = argumentNames[`${kind}.${type}`];
  if (allowed !== undefined)
    checkItems(body, address, kind === "method" ? allowed : [...allowed, aliasName], []);
  const written = findAttribute(body, aliasName)?.expression;
  const alias = written && literalString(written);
  if (written !== undefined && alias === undefined)
    throw invalidSettingsError(written, `The argument ${aliasName} must be a literal string.`);
  const attributes = new Map(
    body.items.flatMap((item) => (item.kind === "block" ? [] : [[item.name, item]])),
  );
  return { address, type, range: header, metadataName: alias || address, attributes };
}

function readSingleTarget(parent: HclBody, type: string): Target | undefined {
  const block = findSingleBlock(parent, type);
  return block && readTarget(block);
}

function readTarget({ type, body, header: range }: Block): Target {
  checkItems(body, type, ["method", "enforced"], ["fallback"]);
  const enforced = findAttribute(body, "enforced")?.expression;
  const flag = enforced?.kind === "keyword" ? String(enforced.value) : enforced && literalString(enforced);
  if (enforced !== undefined && flag !== "true" && flag !== "false")
    throw invalidSettingsError(enforced, "The argument enforced must be a literal true or false.");
  const method = findAttribute(body, "method")?.expression;
  return { range, isEnforced: flag === "true", method, fallbacks: readFallbacks(body) };
}

function readFallbacks(parent: HclBody): readonly Expression[] {
  const block = findSingleBlock(parent, "fallback");
  if (block === undefined) return [];
  checkItems(block.body, "fallback", ["method"], ["fallback"]);
  const method = findAttribute(block.body, "method");
  if (method === undefined) throw invalidSettingsError(block.header, "A fallback block requires a method.");
  return [method.expression, ...readFallbacks(block.body)];
}

function mergeSettings(base: EncryptionSettings, override: EncryptionSettings): EncryptionSettings {
  const declarations = new Map(base.declarations);
  for (const [address, added] of override.declarations) {
    // OpenTofu keeps the alias of the first declaration, even if that has none.
    const first = declarations.get(address) ?? added;
    declarations.set(address, { ...first, attributes: new Map([...first.attributes, ...added.attributes]) });
  }
  return {
    declarations,
    state: mergeTargets(base.state, override.state),
    plan: mergeTargets(base.plan, override.plan),
    remoteDefault: mergeTargets(base.remoteDefault, override.remoteDefault),
    remoteStates: new Map([...(base.remoteStates ?? []), ...(override.remoteStates ?? [])]),
  };
}

function mergeTargets(base: Target | undefined, override: Target | undefined): Target | undefined {
  if (base === undefined || override === undefined) return base ?? override;
  return {
    range: base.range,
    isEnforced: base.isEnforced || override.isEnforced,
    method: override.method ?? base.method,
    fallbacks: override.fallbacks.length > 0 ? override.fallbacks : base.fallbacks,
  };
}

/**
 * Returns the method that encrypts, followed by the fallback methods.
 * @throws EncryptionError
 */
export function listMethods({ declarations }: EncryptionSettings, target: Target): readonly Declaration[] {
  if (target.method === undefined)
    throw invalidSettingsError(
      target.range,
      `The block names no encryption method. Add an argument such as "method = method.aes_gcm.main", or supply it in ${settingsVariable}.`,
    );
  return [target.method, ...target.fallbacks].map((expression) => {
    const method = declarations.get(formatMethodReference(expression));
    if (method === undefined)
      throw invalidSettingsError(
        expression,
        "The method must be a reference of the form method.TYPE.NAME to a declared method block.",
      );
    if (method.type === "unencrypted" && target.isEnforced)
      throw invalidSettingsError(
        expression,
        `${method.address} cannot be used while enforced = true. Remove enforced during a migration, and restore it afterwards.`,
      );
    return method;
  });
}

function formatMethodReference(expression: Expression): string {
  const [reference] = expression.kind === "attributeAccess" ? findReferences(expression) : [];
  if (reference?.root !== "method") return "";
  return ["method", ...reference.steps.map((step) => ("attribute" in step ? step.attribute : ""))].join(".");
}
