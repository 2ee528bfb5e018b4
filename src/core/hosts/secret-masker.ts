/**
 * @module Collects sensitive values from provider requests and masks them in logs and diagnostics. Diagnostics may
 * quote a program's output, which OpenTofu and Terraform would print unmasked.
 */

import { type Diagnostic, maskShortReason } from "../../diagnostics/diagnostic.ts";
import { listCredentials } from "../../diagnostics/find-credentials.ts";
import { mask, maskOutput, type OutputSecrets } from "../../diagnostics/program-output.ts";
import { createRedactor, type Redactor } from "../../diagnostics/redactor.ts";
import { registerPublicResult, registerSecretSetting } from "../../diagnostics/result-masker.ts";
import { StreamMasker } from "../../diagnostics/stream-masker.ts";
import { UnmaskedDetail } from "../../diagnostics/unmasked-detail.ts";
import type { SessionPool } from "../../host/ssh/index.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at, isWithinPath, type Path } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import {
  collectStrings,
  findRegisteredSecrets,
  globalSecretLength,
  isUnusedWord,
  registerSecrets,
  registerSensitiveSettings,
} from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";

/** The collection of secrets that one provider has received, which masks them in diagnostics. */
export interface SecretMasker {
  /**
   * Registers the values at an object's sensitive paths for the lifetime of the provider.
   * @param paths sensitive paths in addition to those in the schema
   * @param isFresh whether this run has produced the object. A stored read may no longer be sensitive in this run.
   * @returns the secrets that were found, to be passed to {@link hide}
   */
  register(schema: BlockSchema, object: Value, paths?: readonly Path[], isFresh?: boolean): readonly string[];
  /** Registers secrets that are not part of a request. */
  registerStrings(texts: readonly string[]): void;
  /**
   * Returns the diagnostics with all registered secrets masked.
   * @param own the secrets of the current request, which are masked regardless of their length
   * @param getSecrets returns the texts whose fragments are masked in the output of programs. The default is `own`.
   */
  hide(
    diagnostics: readonly Diagnostic[],
    own?: readonly string[],
    getSecrets?: () => OutputSecrets,
  ): readonly Diagnostic[];
  /** Returns a function that masks the same secrets as {@link hide} in another string, such as a line of a plan. */
  createTextMask(own: readonly string[]): (text: string) => string;
  /**
   * Returns a function that masks all known secrets in the output of a running command, or undefined if one of the
   * request's own secrets is too short to be masked.
   *
   * @param output the output, which is searched for the sensitive values of the whole configuration
   */
  createOutputMask(own: readonly string[], output: string): OutputMask | undefined;
  /** Like {@link createOutputMask}, for the whole of one output stream. It masks the same parts as in a failure. */
  createStreamMasker(own: readonly string[], secrets: OutputSecrets): StreamMasker | undefined;
}

/** Masks the secrets in a string. If `isCut` is true, the start of a secret at the end of the string is masked too. */
export type OutputMask = (text: string, isCut: boolean) => string;

const loginPath = at("ssh");

/**
 * The state of `-show-sensitive` for the messages of a provider. It is `unsupported` if they are printed by another
 * process or are stored first, as with an external engine or a sharded run.
 */
export type Unmasking = "requested" | "available" | "unsupported";

const revealAdvice = "To see the masked output, use -show-sensitive.";

const unsupportedRevealAdvice =
  "To see the masked output, run the command on the host. Only the embedded engine, without shards, supports -show-sensitive for it.";

/**
 * Creates an empty secret masker.
 * @param lacksSensitivePaths set if the engine does not report which values are sensitive. Every setting is then
 *   scanned for known secrets.
 * @param unmasking if it is `requested`, a masked diagnostic keeps its original detail in {@link Diagnostic.unmasked}
 */
export function createSecretMasker(
  { conceal, maskLogins = (text) => text }: Pick<SessionPool, "conceal" | "maskLogins">,
  lacksSensitivePaths = false,
  unmasking: Unmasking = "available",
): SecretMasker {
  const runRedactor = createRedactor(mask);
  const registerStrings = (texts: readonly string[]): void => {
    if (conceal !== undefined) for (const text of [...texts, ...findRegisteredSecrets(texts)]) conceal(text);
    for (const text of texts)
      if (text.length >= globalSecretLength.min && text.length <= globalSecretLength.max)
        runRedactor.add(text);
  };
  const documents = new Set<string>();
  /** Registers the credentials in the value of a secret setting, which the program of any later step may print. */
  const registerDocument = (text: string): void => {
    if (text.length > globalSecretLength.max || documents.has(text)) return;
    documents.add(text);
    registerStrings(listCredentials(text));
  };
  /** Adds the secrets of a request, which may be too short or too long to be masked in the whole run. */
  const createRequestRedactor = (own: readonly string[]): Redactor => {
    const redactor = createRedactor(mask, runRedactor);
    for (const text of [...own, ...findRegisteredSecrets(own)]) redactor.add(text);
    return redactor;
  };
  const createTextMask = (own: readonly string[]) => {
    const redactor = createRequestRedactor(own);
    return (text: string): string => redactor.conceal(text);
  };
  return {
    registerStrings,
    createTextMask,
    createOutputMask(own, output) {
      const redactor = createRequestRedactor(own);
      if (redactor.hasShortSecret()) return undefined;
      // A command may print a single line of a secret, such as a private key.
      for (const text of [...own, ...findRegisteredSecrets([...own, output])])
        for (const part of [text, ...text.split(/[\r\n]+/)]) redactor.add(part);
      return (text, isCut) => maskLogins(redactor.conceal(text, isCut));
    },
    createStreamMasker(own, secrets) {
      const redactor = createRequestRedactor(own);
      return redactor.hasShortSecret() ? undefined : new StreamMasker(redactor, secrets);
    },
    register(schema, object, paths = [], isFresh = false) {
      const values: Value[] = [];
      for (const path of listPublicResults(schema)) {
        const result = getPath(object, path);
        if (result !== undefined) collectStrings(result).forEach(registerPublicResult);
      }
      collectSensitiveValues(sensitivePart(schema), object, values);
      for (const value of values)
        if (isFresh || !listSecretReads(schema).some((path) => getPath(object, path) === value))
          collectStrings(value).forEach(registerSecretSetting);
      values.flatMap(collectStrings).forEach(registerDocument);
      for (const path of paths) {
        const value = getPath(object, path);
        if (value === undefined || value.data === null) continue;
        values.push(value);
        // SSH settings that exist only in the state were not evaluated in this run, so register their secrets here.
        if (isWithinPath(path, loginPath)) registerSensitiveSettings(collectStrings(value));
      }
      if (values.length === 0 && !lacksSensitivePaths) return [];
      const texts = [
        ...values.flatMap(collectStrings),
        ...(lacksSensitivePaths ? findRegisteredSecrets(collectStrings(object)) : []),
      ];
      registerStrings(texts);
      // Without an evaluator, only the settings show that a word is part of a secret.
      const own = values.flatMap(collectStrings);
      registerSecrets((lacksSensitivePaths ? findRegisteredSecrets(own) : own).filter(isUnusedWord));
      return texts;
    },
    hide(diagnostics, own = [], getSecrets = () => ({ texts: own, publicText: "" })) {
      if (diagnostics.length === 0) return diagnostics;
      const redactor = createRequestRedactor(own);
      const redact = (text: string): string => maskLogins(redactor.conceal(text));
      const advice = unmasking === "unsupported" ? unsupportedRevealAdvice : revealAdvice;
      const maskDetail = (detail: string): string => {
        const shown = maskOutput(detail, getSecrets, redactor);
        return shown === detail ? redact(shown) : `${redact(shown)}\n${advice}`;
      };
      return diagnostics.map((diagnostic) => {
        const summary = redactor.conceal(diagnostic.summary);
        const detail = maskDetail(diagnostic.detail);
        if (summary === diagnostic.summary && detail === diagnostic.detail)
          return maskShortReason(diagnostic, redact);
        const unmasked = unmasking === "requested" && {
          unmasked: new UnmaskedDetail(detail, diagnostic.detail),
        };
        const alternative = diagnostic.withoutValues && {
          withoutValues: maskDetail(diagnostic.withoutValues),
        };
        return maskShortReason({ ...unmasked, ...diagnostic, ...alternative, summary, detail }, redact);
      });
    },
  };
}

/** Returns the paths of the results that are stored in clear text unless they contain a secret. */
const listPublicResults = memoize(({ attributes }: BlockSchema): readonly Path[] =>
  Object.entries(attributes).flatMap(([name, one]) => (one.incomplete && !one.sensitive ? [at(name)] : [])),
);

const listSecretReads = memoize(({ attributes }: BlockSchema): readonly Path[] =>
  Object.entries(attributes).flatMap(([name, one]) => (one.observed && one.sensitive ? [at(name)] : [])),
);

/** The sensitive attributes of a schema, and the nested blocks that contain sensitive attributes. */
interface SensitiveSchemaFields {
  readonly names: readonly string[];
  readonly blocks: readonly { readonly name: string; readonly part: SensitiveSchemaFields }[];
}

const sensitivePart = memoize(
  (schema: BlockSchema): SensitiveSchemaFields => ({
    names: Object.entries(schema.attributes).flatMap(([name, { sensitive }]) => (sensitive ? [name] : [])),
    blocks: Object.entries(schema.blocks).flatMap(([name, block]) => {
      const inner = sensitivePart(block);
      return inner.names.length + inner.blocks.length === 0 ? [] : [{ name, part: inner }];
    }),
  }),
);

/** Appends the values of a block's sensitive attributes to `found`. For a repeated block, it visits each element. */
function collectSensitiveValues(fields: SensitiveSchemaFields, { data }: Value, found: Value[]): void {
  const { names, blocks } = fields;
  if (isElements(data)) {
    for (const element of data) collectSensitiveValues(fields, element, found);
    return;
  }
  if (!isEntries(data)) return;
  for (const name of names) {
    const value = data.get(name);
    if (value !== undefined && value.data !== null) found.push(value);
  }
  for (const { name, part } of blocks) {
    const value = data.get(name);
    if (value !== undefined) collectSensitiveValues(part, value, found);
  }
}
