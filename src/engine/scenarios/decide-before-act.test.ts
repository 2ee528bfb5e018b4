/** Tests that planning completes before any host is changed (rule X6), and that deletions run before creates (rule X7). */
import { readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Provider } from "../../core/provider.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isNull, type Value } from "../../values/value.ts";
import { type TestEngine, testEngine } from "../testing/engine.ts";
import { fakeProvider } from "../testing/fake-provider.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const file = (name: string, path: string, after?: string): string =>
  `resource "test_file" "${name}" {\n  path = "${path}"\n  content = "x"\n${after === undefined ? "" : `  depends_on = [test_file.${after}]\n`}}\n`;
const threeFiles = `${file("a", "/a")}${file("b", "/b", "a")}${file("c", "/c", "b")}`;
const edited = threeFiles.replaceAll('"x"', '"y"');

const getObjectPath = (object: Value): unknown =>
  (object.data as ReadonlyMap<string, Value>).get("path")!.data;
const failureDiagnostics = [errorDiagnostic("test-problem", "No", "It failed.")];

/** Provider overrides that each fail for one instance and succeed for the others. */
const failureCases: readonly (readonly [string, (provider: Provider) => Partial<Provider>])[] = [
  [
    "a refresh",
    (provider) => ({
      readResource: async (request) =>
        getObjectPath(request.current) === "/c"
          ? { state: request.current, private: request.private, diagnostics: failureDiagnostics }
          : provider.readResource(request),
    }),
  ],
  [
    "a resource plan",
    (provider) => ({
      async planResource(request) {
        const response = await provider.planResource(request);
        return isNull(request.config) || getObjectPath(request.config) !== "/c"
          ? response
          : { ...response, diagnostics: failureDiagnostics };
      },
    }),
  ],
];

for (const [label, injectFailure] of failureCases) {
  test(`X6: leaves the hosts and the state file unchanged if ${label} fails`, async () => {
    await engine.apply(threeFiles);
    const before = readFileSync(engine.statePath, "utf8");
    engine.hosts.log.length = 0;
    // Introduce drift, which a successful run would write to the state.
    engine.hosts.files.set("here:/a", "by hand");
    const good = fakeProvider(engine.hosts);
    const run = await engine.start(edited, { provider: { ...good, ...injectFailure(good) } });
    expect(run.plan).toBe(undefined);
    await expect(run.apply()).rejects.toThrow("planning did not produce a plan");
    await run.close();
    expect(run.diagnostics.map(({ summary }) => summary)).toContain("No");
    expect(engine.hosts.log).toEqual([]);
    expect(readFileSync(engine.statePath, "utf8")).toBe(before);
    // No instance may be marked as failed.
    expect(
      (await engine.plan(edited)).changes.map(({ decision }) => decision.reasons[0]!.kind),
    ).not.toContain("last_apply_failed");
  });
}

test("X7: deletes objects first, in reverse dependency order, and then creates objects in dependency order", async () => {
  await engine.apply(`${threeFiles}${file("d", "/d", "c")}`);
  const moved = threeFiles.replace('"/a"', '"/z"').replace('"/b"', '"/y"').replace('"x"', '"y"');
  const { replaced, deleted } = await engine.apply(moved);
  expect([replaced, deleted]).toEqual([2, 1]);
  expect(engine.hosts.log).toEqual([
    "remove here:/d",
    "remove here:/b",
    "remove here:/a",
    "write here:/z",
    "write here:/y",
  ]);
});

test("X7: refreshes all instances before applying the first change", async () => {
  await engine.apply(threeFiles);
  const run = await engine.start(edited);
  await run.apply();
  await run.close();
  const kinds = engine.events.map(({ kind }) => kind);
  expect(kinds.lastIndexOf("refresh_complete")).toBeLessThan(kinds.indexOf("apply_start"));
  expect(kinds.filter((kind) => kind === "refresh_complete")).toHaveLength(3);
});

test("X7: retries a failed deletion automatically in the next apply", async () => {
  await engine.apply(threeFiles);
  engine.hosts.failing.set("here:/c", "wholly");
  const { failed, notDone } = await engine.apply("");
  expect(failed.map(({ address }) => address)).toEqual(["test_file.c"]);
  expect(notDone).toEqual(["test_file.b", "test_file.a"]);
  engine.hosts.failing.clear();
  expect(await engine.apply("")).toMatchObject({ deleted: 3, failed: [] });
});

test("U4: reports a kind's validation errors before connecting to any host", async () => {
  await engine.apply(threeFiles);
  engine.hosts.logins.length = 0;
  expect(await engine.problems(threeFiles.replace('"/c"', '"c"'))).toEqual([
    "Path is not absolute: It must start with a slash.",
  ]);
  expect(engine.hosts.logins).toEqual([]);
});
