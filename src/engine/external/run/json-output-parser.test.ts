import { expect, test } from "vitest";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Event } from "../../event.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import { createDiagnosticReader } from "../program/diagnostics.ts";
import { createJsonOutputParser } from "./json-output-parser.ts";

const configuration = parseTestConfiguration(`
resource "conn3x_file" "web__a" {
  for_each = toset(["h1"])
  path     = "/a"
  content  = "a"
}
`);

const sentCodes = new Map([
  ["Host is unreachable", { code: "host-unreachable" }],
  ["Host refused the login", { code: "login-refused" }],
]);

function read(...lines: readonly unknown[]) {
  const events: Event[] = [];
  const subjects = createSubjectResolver(configuration);
  const isHostDiagnostic = ({ summary }: { readonly summary: string }) => summary === "Host is unreachable";
  const findUnsentFields = (summary: string) => sentCodes.get(summary);
  const ui = createJsonOutputParser({
    subjects,
    read: createDiagnosticReader(configuration, subjects, { isHostDiagnostic, findUnsentFields }),
    events: (event) => events.push(event),
  });
  for (const line of lines) ui.add(typeof line === "string" ? line : JSON.stringify(line));
  return { ui, events };
}

const hook = (type: string, action: string) => ({
  type,
  hook: {
    resource: {
      addr: 'conn3x_file.web__a["h1"]',
      resource_type: "conn3x_file",
      resource_name: "web__a",
      resource_key: "h1",
    },
    action,
    id_key: "id",
    id_value: "/a",
  },
});
const diagnostic = (severity: string, summary: string, address?: string) => ({
  type: "diagnostic",
  diagnostic: { severity, summary, detail: "d", ...(address === undefined ? {} : { address }) },
});

test("converts hook messages to events with the host, the step and the elapsed time", () => {
  const { events } = read(
    { type: "version", terraform: "1.11.4" },
    hook("apply_start", "update"),
    hook("apply_complete", "update"),
    hook("apply_start", "read"),
    hook("apply_errored", "delete"),
  );
  const subject = { address: 'conn3x_file.web__a["h1"]', circuit: "web", member: "a", host: "h1" };
  expect(events).toMatchObject([
    { kind: "apply_start", action: "update", subject },
    { kind: "apply_complete", action: "update", subject },
    { kind: "apply_errored", action: "delete", subject },
  ]);
  // An ID contains setting values, which may be sensitive.
  expect(JSON.stringify(events)).not.toContain('"/a"');
  expect((events[1] as { elapsed: number }).elapsed).toBeGreaterThanOrEqual(0);
});

test("adds the host and location to a diagnostic, and reports a host-level diagnostic once without an address", () => {
  const address = 'conn3x_file.web__a["h1"]';
  const { ui, events } = read(
    diagnostic("error", "No", address),
    diagnostic("warning", "Host is unreachable", address),
    diagnostic("warning", "Host is unreachable", address),
  );
  expect(ui.diagnostics).toMatchObject([
    { severity: "error", summary: "No", address, host: "h1", range: { start: expect.any(Number) } },
    { severity: "warning", summary: "Host is unreachable", host: "h1" },
  ]);
  expect(ui.diagnostics[1]).not.toHaveProperty("address");
  expect(events).toHaveLength(2);
});

test("drops diagnostics that repeat the plan or describe the user's own actions", () => {
  const { ui } = read(
    diagnostic("warning", "Resource targeting is in effect"),
    diagnostic("warning", "Provider development overrides are in effect"),
    diagnostic("error", "execution halted"),
    diagnostic("error", "Resource targeting is in effect"),
  );
  expect(ui.diagnostics.map(({ severity }) => severity)).toEqual(["error"]);
});

test("collects the outputs and keeps lines that are not valid messages", () => {
  const outputs = { a: { sensitive: false, type: "string", value: "x" } };
  const { ui } = read({ type: "outputs", outputs }, "panic: no", '{"type": 3}');
  expect(JSON.stringify(ui.outputs)).toBe(JSON.stringify(outputs));
  expect(ui.unparsedLines).toEqual(["panic: no", '{"type": 3}']);
});

test("maps a line in a compiled file to the setting in the circuit, and gives a host-level diagnostic no location", () => {
  const at = (code: string, summary = "Wrong") => ({
    type: "diagnostic",
    diagnostic: {
      ...diagnostic("warning", summary, 'conn3x_file.web__a["h1"]').diagnostic,
      range: { filename: "web.circuit.tf", start: { line: 4, byte: 50 }, end: { line: 4, byte: 52 } },
      snippet: { code, highlight_start_offset: 13, highlight_end_offset: 16 },
    },
  });
  // Compiled files align settings differently from the hand-written source.
  const { ui } = read(at('  content       = "a"'), at('    content = "a"'), at("", "Host refused the login"));
  expect(ui.diagnostics.map(({ attribute, range }) => [attribute, range && lineOf(range)])).toEqual([
    [[{ attribute: "content" }], 5],
    [undefined, 2],
    [undefined, undefined],
  ]);
});

const lineOf = ({ file, start }: SourceRange): number => file.lineOf(start);
