/**
 * Tests that errors never reveal secrets. A secret is planted in every position that accepts a value, and all
 * diagnostics are searched for it.
 */
import picocolors from "picocolors";
import { expect, test } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../../src/diagnostics/json.ts";
import { renderDiagnostic } from "../../../src/diagnostics/render.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { isSecretName } from "../../../src/diagnostics/source-masking.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { BlockSchema } from "../../../src/values/schema/schema.ts";
import { generateSecretCases, type SecretCase, secret, secretNumber } from "./secret-cases.ts";

const provider = createProvider({ sessions: createSessionPool() });

function validate(text: string): readonly Diagnostic[] {
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  const found = validateConfiguration({ configuration, provider, variables: [] });
  return [...configuration.diagnostics, ...found];
}

const colors = picocolors.createColors(false);
const renderAll = (problems: readonly Diagnostic[]): string =>
  problems
    .map((one) => renderDiagnostic(one, { colors, width: 200 }) + JSON.stringify(diagnosticJson(one)))
    .join("\n");

/** Asserts that no diagnostic shows the secret, and returns the number of cases that have diagnostics. */
function expectNoSecret(cases: readonly SecretCase[]): number {
  const reported: string[] = [];
  let wrong = 0;
  for (const { name, text } of cases) {
    const problems = renderAll(validate(text));
    if (problems !== "") wrong++;
    if (problems.includes(secret) || problems.includes(secretNumber)) reported.push(`${name}\n${problems}`);
  }
  expect(reported).toEqual([]);
  return wrong;
}

// The count makes sure that the configurations actually produce diagnostics.
test("errors never show a secret of any type in any setting", {
  timeout: 240_000,
}, () => {
  expect(expectNoSecret([...generateSecretCases()])).toBeGreaterThan(2500);
});

test("shows source code that is not secret", () => {
  const text =
    'circuit "web" {\n  hosts = { h = "a" }\n  step "a" {\n    file {\n      path = ["x-path"]\n    }\n  }\n}\n';
  expect(renderAll(validate(text))).toContain('path = ["x-path"]');
  const login = 'circuit "web" {\n  hosts = { h = { address = "a", password = var.nope } }\n}\n';
  expect(renderAll(validate(login))).toContain("password = var.nope");
});

/** Yields the names of all configurable sensitive settings, including those in nested blocks. */
function* sensitiveNames({ attributes, blocks }: BlockSchema): Generator<string> {
  for (const [name, { sensitive, required, optional }] of Object.entries(attributes))
    if (sensitive && (required || optional)) yield name;
  for (const block of Object.values(blocks)) yield* sensitiveNames(block);
}

test("source excerpts recognize every sensitive setting by name", () => {
  const schemas = [...[...kinds.values()].map(({ schema }) => schema), provider.schema.provider];
  const names = new Set(schemas.flatMap((schema) => [...sensitiveNames(schema)]));
  expect([...names]).toEqual(expect.arrayContaining(["password", "secret_content", "secret_environment"]));
  expect([...names].filter((name) => !isSecretName(name))).toEqual([]);
  // Related settings that hold file names or user names are not secrets.
  expect(["private_key_file", "become_user", "path", "content", "run"].filter(isSecretName)).toEqual([]);
});
