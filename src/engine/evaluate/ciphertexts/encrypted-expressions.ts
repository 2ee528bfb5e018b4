/** @module Finds the expressions that depend on an encrypted file, without evaluating anything. */
import { mayDecryptFiles, visitExpression } from "../../../compiler/index.ts";
import type { ExpressionReference } from "../../../lang/eval/references.ts";
import { type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { encryptedFileFormats, isDecryptionFunction } from "../../../secrets/index.ts";
import { memoize } from "../../../values/memoize.ts";
import type { Plain } from "../../../values/plain-data.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { cachedReferences } from "../names/reference-index.ts";

/** Checks whether a configuration may use an encrypted file at all. */
export const mayUseCiphertexts = (loaded: LoadedConfiguration): boolean =>
  loaded.variables.some(({ ciphertext }) => ciphertext !== undefined) ||
  loaded.modules.some(({ configuration }) => configuration.ephemeralResources?.length) ||
  mayDecryptFiles(loaded.configuration);

/** Returns the encrypted value of a root variable that comes from a sops file. */
export const findVariableCiphertext = ({ variables }: LoadedConfiguration, name: string): Plain | undefined =>
  variables.findLast((input) => input.name === name)?.ciphertext;

/** Returns the format, the path and the encoding of an ephemeral resource that decrypts exactly one file. */
export function findEphemeralFile({ configuration }: ModuleInstance, type: string, name: string) {
  const resource = configuration.ephemeralResources?.find((one) => one.type === type && one.name === name);
  const format = encryptedFileFormats.get(type);
  if (resource === undefined || format === undefined) return undefined;
  if (resource.forEach !== undefined || resource.count !== undefined) return undefined;
  const path = findAttribute(resource.body, "path")?.expression;
  return path && { format, path, encoding: findAttribute(resource.body, "encoding")?.expression };
}

/** Returns a function that checks whether an expression of a module depends on an encrypted file. */
export function createCiphertextTest(
  loaded: LoadedConfiguration,
): (expression: Expression, module: ModuleInstance) => boolean {
  const getTest = memoize((module: ModuleInstance) =>
    memoize(
      (expression: Expression): boolean =>
        callsDecryption(expression) || cachedReferences(expression).some((one) => isEncrypted(one, module)),
    ),
  );

  function isEncrypted({ root, steps }: ExpressionReference, module: ModuleInstance): boolean {
    const [name = "", next = ""] = steps.map((step) => ("attribute" in step ? step.attribute : ""));
    if (root === "ephemeral") return findEphemeralFile(module, name, next) !== undefined;
    if (root === "local") {
      const local = module.configuration.locals.get(name);
      return local !== undefined && getTest(module)(local.expression);
    }
    if (root !== "var") return false;
    if (module.caller === undefined) return findVariableCiphertext(loaded, name) !== undefined;
    const argument = module.caller.call.inputs.get(name);
    return argument !== undefined && getTest(module.caller.module)(argument);
  }

  return (expression, module) => getTest(module)(expression);
}

function callsDecryption(expression: Expression): boolean {
  let found = false;
  visitExpression(expression, (node) => {
    if (node.kind === "call" && isDecryptionFunction(node.name)) found = true;
  });
  return found;
}
