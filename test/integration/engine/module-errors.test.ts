/** An error inside a module names the call in the root module, which is the code that the user can change. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import picocolors from "picocolors";
import { expect, onTestFinished, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { renderDiagnostic } from "../../../src/diagnostics/render.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";

const call = (name: string, source: string, mode: string) =>
  `module "${name}" {\nsource = "${source}"\nmode = ${mode}\n}\n`;
const moduleWith = (body: string) => `variable "mode" {}\ncircuit "main" {\n${body}}\n`;

test.each(["./inner", "./outer"])("names the failing one of two calls of %s", async (source) => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-calls-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries({
    ".": `circuit "web" {\nhosts = { a = "a" }\n${call("good", source, '"0755"')}${call("bad", source, '"9"')}}\n`,
    outer: moduleWith(call("nested", "../inner", "var.mode")),
    inner: moduleWith('step "data" {\ndirectory {\npath = "/srv/${var.mode}"\nmode = var.mode\n}\n}\n'),
  })) {
    mkdirSync(join(directory, name), { recursive: true });
    writeFileSync(join(directory, name, "main.circuit.hcl"), text);
  }
  const configuration = await loadConfiguration(directory, { kinds });
  const provider = createProvider({ sessions: createSessionPool() });
  const [error] = validateConfiguration({ configuration, provider, variables: [] });
  const text = renderDiagnostic(error!, { colors: picocolors.createColors(false), width: 120 });
  expect(text.replaceAll(`${directory}/`, "")).toContain(
    'called on main.circuit.hcl line 7, in circuit "web", module "bad",\n  on inner/main.circuit.hcl line 6',
  );
});
