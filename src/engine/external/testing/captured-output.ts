/**
 * @module Provides test fixtures that were captured from OpenTofu 1.12.6 and Terraform 1.11.4 with the Conn3x provider
 * attached. They consist of plans (`show -json`), apply output (`-json`) and the circuit that produced them. Null,
 * empty and unused fields were removed.
 *
 * - `drift`: a refresh after a file was edited and a link was removed manually.
 * - `replace`: the file's path changes, which triggers its handler. A link is imported and a directory is forgotten.
 * - `create`: a directory is created, and creating a link fails.
 * - `destroy`: the directory and the link stay on their host.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compileFiles } from "../../../compiler/testing/compile-files.ts";
import { providerSchema } from "../../../core/create-provider.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { kinds } from "../../../resources/index.ts";
import { parseJsonParts } from "../../../values/json/json-text.ts";
import type { Event } from "../../event.ts";
import type { Plan } from "../../plan.ts";
import { buildPlan } from "../plan/build-plan.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import { selectPlanFields } from "../plan/plan-metadata.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { createDiagnosticReader } from "../program/diagnostics.ts";
import type { StreamedCommandResult } from "../program/engine-command-runner.ts";
import { createProviderLog, type ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { createJsonOutputParser } from "../run/json-output-parser.ts";

export const capturedEngines = ["tofu", "terraform"] as const;
export type CapturedEngine = (typeof capturedEngines)[number];

const circuit = `
circuit "web" {
  hosts = { web1 = "192.0.2.1" }
  step "kept" {
    directory {
      path = "/srv/kept"
    }
  }
  step "note" {
    file {
      path    = "/srv/note"
      content = sensitive("hello")
    }
    notify = [handler.restart]
  }
  step "page" {
    for_each = toset(["b"])
    link {
      path   = "/srv/page-\${each.key}"
      target = "note"
    }
  }
  handler "restart" {
    command {
      run = "true"
    }
  }
}
`;
const configuration = compileFiles([new SourceFile("main.circuit.hcl", circuit)], { kinds, directory: "." });
const { loaded } = loadKnownConfiguration(configuration, []);
const subjects = createSubjectResolver(configuration);

const readFixture = (name: string): string =>
  readFileSync(join(import.meta.dirname, "captured", name), "utf8");

export function capturedPlan(
  engine: CapturedEngine,
  name: "drift" | "replace" | "create" | "destroy",
  log: ProviderSideChannel = createProviderLog(),
): Plan {
  const mode = name === "drift" ? "refresh-only" : name === "destroy" ? "destroy" : "normal";
  const json = parseJsonParts(readFixture(`${engine}-${name}-plan.json`), selectPlanFields(mode));
  const source = { configured: loaded, configuration: loaded.configuration, schema: providerSchema };
  return buildPlan(json, { ...source, mode, log, subjects });
}

/**
 * Replays the captured output of an apply and returns its events and result.
 *
 * @param status the exit status to report for the engine
 */
export function capturedApply(
  engine: CapturedEngine,
  name: "replace" | "create" | "destroy",
  status = 0,
): { readonly events: readonly Event[]; readonly streamed: StreamedCommandResult } {
  const events: Event[] = [];
  const lines = createJsonOutputParser({
    subjects,
    read: createDiagnosticReader(configuration, subjects),
    events: (event) => events.push(event),
  });
  for (const line of readFixture(`${engine}-${name}-apply.jsonl`).trim().split("\n")) lines.add(line);
  return { events, streamed: { status, diagnostics: lines.diagnostics, outputs: lines.outputs } };
}
