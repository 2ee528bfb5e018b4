/**
 * Tests early validation. A sample of each resource's instances is validated before any host is contacted, and the rest
 * when they are planned.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Provider } from "../../core/provider.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getFields } from "../../values/nested-values.ts";
import { type TestEngine, testEngine } from "../testing/engine.ts";
import { fakeProvider } from "../testing/fake-provider.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const resource = (name: string, count: number): string =>
  `resource "test_file" "${name}" {\n count = ${count}\n path = "/${name}/\${count.index}"\n content = "x"\n}\n`;

/** Wraps the provider to reject one path and to record which paths are validated before planning starts. */
function spyOnValidation(refused: string): {
  readonly provider: Provider;
  readonly first: string[];
  hasPlanned: boolean;
} {
  const provider = fakeProvider(engine.hosts);
  const watch = {
    first: [] as string[],
    hasPlanned: false,
    provider: {
      ...provider,
      validateResourceConfig: (...[type, config]: Parameters<Provider["validateResourceConfig"]>) => {
        const path = String(getFields(config)!.get("path")!.data);
        if (!watch.hasPlanned) watch.first.push(path);
        const bad = path === refused ? [errorDiagnostic("test-problem", "Bad path", path)] : [];
        return [...provider.validateResourceConfig(type, config), ...bad];
      },
      planResource: (request) => {
        watch.hasPlanned = true;
        return provider.planResource(request);
      },
    } satisfies Provider,
  };
  return watch;
}

test("divides a budget of 100 early validations among the resources", async () => {
  const watch = spyOnValidation("/b/60");
  const text = resource("a", 3) + resource("b", 80);
  expect(await engine.problems(text, { provider: watch.provider })).toEqual(["Bad path: /b/60"]);
  expect(watch.first.slice(0, 53)).toEqual([
    ...Array.from({ length: 3 }, (_, i) => `/a/${i}`),
    ...Array.from({ length: 50 }, (_, i) => `/b/${i}`),
  ]);
  expect(watch.hasPlanned).toBe(true);
});

test("validates at least two instances of each resource early, and plans nothing if one is invalid", async () => {
  const names = Array.from({ length: 90 }, (_, i) => `r${i}`);
  const text = names.map((name) => resource(name, 4)).join("");
  const watch = spyOnValidation("/r89/1");
  expect(await engine.problems(text, { provider: watch.provider })).toEqual(["Bad path: /r89/1"]);
  // After the first error, all instances are validated so that the error can list every affected host.
  expect(watch.first.slice(0, names.length * 2)).toEqual(
    names.flatMap((name) => [`/${name}/0`, `/${name}/1`]),
  );
  expect(watch.hasPlanned).toBe(false);
});

test("validates an object only once unless it refers to another resource", async () => {
  const provider = fakeProvider(engine.hosts);
  const validate = vi.spyOn(provider, "validateResourceConfig");
  const referring = 'resource "test_file" "b" {\n path = "/b"\n content = test_file.a[0].content\n}\n';
  await engine.plan(resource("a", 2) + referring, { provider });
  const paths = validate.mock.calls.map(([, config]) => getFields(config)!.get("path")!.data);
  expect(paths).toEqual(["/a/0", "/a/1", "/b", "/b"]);
});
