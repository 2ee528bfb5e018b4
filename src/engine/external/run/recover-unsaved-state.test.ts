import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJson } from "../../../values/json/json-text.ts";
import type { JsonObject } from "../../../values/json/json-tree.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import { createJsonOutputParser } from "./json-output-parser.ts";
import { rescueState } from "./recover-unsaved-state.ts";

const state = `{"version":4,"serial":12345678901234567890,"resources":[{"mode":"managed","type":"conn3x_command","name":"web__run","instances":[{"index_key":"h1","attributes":{"ssh":{"address":"10.0.0.1"},"run":"x"}}]}]}`;
/** A state dump message in the format of OpenTofu 1.12 and Terraform 1.11. */
const line = `{"@level":"info","@message":"Emergency state dump","@module":"tofu.ui","state":${state},"type":"log"}`;

function parseStateDump(): JsonObject {
  const lines = createJsonOutputParser({
    subjects: createSubjectResolver(parseTestConfiguration("")),
    read: () => {
      throw new Error("no diagnostic");
    },
    events: () => undefined,
  });
  lines.add(line);
  expect(lines.unparsedLines).toEqual([]);
  return lines.dumpedState as JsonObject;
}

test("writes a state that the engine could not save to the first writable directory", async () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-rescued-"));
  try {
    const { summary, detail } = await rescueState(parseStateDump(), ["/nowhere/at/all", directory]);
    const path = join(directory, `conn3x-errored-${process.pid}.tfstate`);
    expect(parseJson(readFileSync(path, "utf8"))).toEqual(parseJson(state));
    expect(readFileSync(path, "utf8")).toContain(":12345678901234567890");
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect([summary, detail]).toEqual([
      "State saved to a fallback file",
      expect.stringContaining(`push ${path}`),
    ]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("lists the instances in the state if no directory is writable", async () => {
  expect(await rescueState(parseJson(state), ["/nowhere"])).toMatchObject({
    severity: "error",
    summary: "Failed to record applied changes",
    detail: expect.stringContaining('\n    conn3x_command.web__run["h1"] on 10.0.0.1'),
  });
});
