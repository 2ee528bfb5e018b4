/** Tests how a circuit is applied across hosts: rollouts, host ordering, failure handling and retries. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Circuit, Configuration } from "../../compiler/model.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { RunOptions } from "../run-options.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const expression = (text: string): Expression => parseExpression(new SourceFile("x", text)).expression;

const names = ["h1", "h2", "h3", "h4"];

/** Returns a configuration with steps a and b, and a handler for b, on four hosts. */
const steps = (content: string, more = "") => `
resource "test_file" "web__a" {
  for_each = toset(${JSON.stringify(names)})
  path     = "/a"
  content  = "${content}"
  ssh = {
    address = each.key
  }
}
${more}
resource "test_file" "web__b" {
  for_each   = toset(${JSON.stringify(names)})
  path       = "/b"
  content    = "${content}"
  depends_on = [test_file.web__a${more === "" ? "" : ", test_file.between"}]
  ssh = {
    address = each.key
  }
}
resource "test_action" "web__run" {
  for_each   = toset(${JSON.stringify(names)})
  name       = "run"
  triggers   = [test_file.web__b[each.key].revision]
  depends_on = [test_file.web__b]
  ssh = {
    address = each.key
  }
}`;

interface FleetSettings extends Partial<Pick<Circuit, "order" | "onFailure">> {
  readonly batch?: string;
  readonly maxFailures?: string;
  readonly pause?: string;
}

function fleetOptions(
  { batch, maxFailures, pause, ...settings }: FleetSettings,
  text: string,
): Partial<RunOptions> {
  const configuration = parseTestConfiguration(text);
  const rollout =
    batch === undefined
      ? undefined
      : {
          batch: expression(batch),
          maxFailures: maxFailures === undefined ? undefined : expression(maxFailures),
          pause: pause === undefined ? undefined : expression(pause),
        };
  const circuit: Circuit = {
    name: "web",
    range: configuration.resources[0]!.range,
    hosts: expression("{}"),
    isCalled: false,
    sequence: [],
    steps: [],
    handlers: [],
    facts: undefined,
    moved: [],
    rollout,
    order: "step",
    onFailure: "host",
    ...settings,
  };
  return { configuration: { ...configuration, circuits: [circuit] } };
}

const apply = (settings: FleetSettings, content = "one") =>
  engine.apply("", fleetOptions(settings, steps(content)));

/** Returns the log positions of the first and last operation on each host. */
function getLogSpans(): Record<string, readonly [number, number]> {
  const places = (host: string) =>
    engine.hosts.log.flatMap((line, i) =>
      line.startsWith("forget") || !line.includes(` ${host}:`) ? [] : [i],
    );
  return Object.fromEntries(
    names
      .filter((host) => places(host).length > 0)
      .map((host) => [host, [places(host)[0]!, places(host).at(-1)!]]),
  );
}

describe("a rollout", () => {
  test.each([
    ["1", [["h1"], ["h2"], ["h3"], ["h4"]]],
    ["3", [["h1", "h2", "h3"], ["h4"]]],
    [
      '"50%"',
      [
        ["h1", "h2"],
        ["h3", "h4"],
      ],
    ],
    ['[1, "50%"]', [["h1"], ["h2", "h3"], ["h4"]]],
    ["10", [["h1", "h2", "h3", "h4"]]],
  ])(
    "completes all steps and handlers of a batch before the next with batch = %s",
    async (batch, expected) => {
      expect((await apply({ batch })).failed).toEqual([]);
      expect(engine.hosts.log).toHaveLength(12);
      const found = getLogSpans();
      for (const [i, hosts] of expected.slice(1).entries()) {
        const before = Math.max(...expected[i]!.map((host) => found[host]![1]));
        for (const host of hosts) expect(found[host]![0]).toBeGreaterThan(before);
      }
    },
  );

  test("stops when too many hosts fail, and resumes with the remaining hosts in the next apply", async () => {
    await apply({});
    engine.hosts.failing.set("h2:/a", "wholly");
    const outcome = await apply({ batch: "1" }, "two");
    expect(outcome.failed).toMatchObject([{ host: "h2" }]);
    expect(Object.keys(getLogSpans())).toEqual(["h1"]);
    expect(outcome.notDone).toContain('test_file.web__a["h3"]');
    const skipped = engine.events.find(
      (event) => event.kind === "apply_skipped" && event.subject.host === "h3",
    );
    expect(skipped).toMatchObject({ because: "the rollout stopped before batch 3 because 1 host failed" });
    engine.hosts.failing.clear();
    await apply({ batch: "1" }, "two");
    expect(Object.keys(getLogSpans())).toEqual(["h2", "h3", "h4"]);
  });

  test.each(["too many hosts failed", "it is interrupted"])(
    "does not connect to later batches when %s",
    async (why) => {
      await apply({});
      const interrupted = new AbortController();
      const run = await engine.start("", {
        ...fleetOptions({ batch: "1" }, steps("two")),
        signal: interrupted.signal,
      });
      engine.hosts.logins.length = 0;
      if (why === "it is interrupted") engine.hosts.beforeApply = () => interrupted.abort();
      else engine.hosts.failing.set("h1:/a", "wholly");
      engine.hosts.files.set("h3:/a", "somebody else's");
      const outcome = await run.apply();
      await run.close();
      expect(outcome.failed.filter(({ host }) => host !== "h1")).toEqual([]);
      expect(outcome.notDone).toContain('test_file.web__a["h3"]');
      expect(new Set(engine.hosts.logins)).toEqual(new Set(["h1"]));
    },
  );

  test("continues while the number of failed hosts is within the limit", async () => {
    engine.hosts.failing.set("h1:/a", "wholly");
    const outcome = await apply({ batch: "1", maxFailures: '"25%"' });
    expect(outcome.failed).toHaveLength(1);
    expect(Object.keys(getLogSpans())).toEqual(["h2", "h3", "h4"]);
  });

  test.each(["0", '"150%"', '"many"', "[]"])("rejects batch = %s during the plan", async (batch) => {
    expect(await engine.problems("", fleetOptions({ batch }, steps("one")))).toEqual([
      expect.stringContaining("The value must be a number of hosts"),
    ]);
  });
});

describe('order = "host"', () => {
  test("lets other hosts proceed while one host is busy", async () => {
    let release: (() => void) | undefined;
    engine.hosts.beforeApply = (target) =>
      target === "h1:/a" ? new Promise<void>((resolve) => (release = resolve)) : undefined;
    const run = await engine.start("", fleetOptions({ order: "host" }, steps("one")));
    const applied = run.apply();
    while (engine.hosts.log.filter((line) => line.startsWith("run")).length < 3)
      await new Promise((resolve) => setImmediate(resolve));
    expect(engine.hosts.log.some((line) => line.includes("h1:"))).toBe(false);
    release!();
    expect(await applied).toMatchObject({ created: 12, failed: [] });
    await run.close();
  });

  test("is rejected if a step refers to another host", async () => {
    const text = steps("one").replace('content    = "one"', 'content    = test_file.web__a["h1"].sha');
    expect(await engine.problems("", fleetOptions({ order: "host" }, text))).toEqual([
      expect.stringContaining("Invalid reference to another host"),
    ]);
  });

  test("allows a dependency on an outside resource between two steps, which a rollout rejects", async () => {
    const between = `resource "test_file" "between" {
      path       = "/between"
      content    = "x"
      depends_on = [test_file.web__a]
    }`;
    expect(await engine.problems("", fleetOptions({ batch: "1" }, steps("one", between)))).toEqual([
      expect.stringMatching(
        /^Dependency cycle between hosts: A rollout or order = "host" is set in circuit web, .*test_file.between/,
      ),
    ]);
    expect(
      summarizeActions(await engine.plan("", fleetOptions({ order: "host" }, steps("one", between)))),
    ).toBeDefined();
  });
});

test('stops all hosts after a step fails on one host with on_failure = "stop"', async () => {
  engine.hosts.failing.set("h2:/a", "wholly");
  const { failed, notDone } = await apply({ onFailure: "stop" });
  expect(failed).toHaveLength(1);
  expect(engine.hosts.log).toEqual(["write h1:/a", "write h3:/a", "write h4:/a"]);
  expect(notDone).toHaveLength(8);
});

describe("a step", () => {
  const withOrigin = (change: object): Partial<RunOptions> => {
    const options = fleetOptions({}, steps("one"));
    const configuration: Configuration = {
      ...options.configuration!,
      resources: options.configuration!.resources.map((resource) =>
        resource.name === "web__a" ? { ...resource, origin: { ...resource.origin!, ...change } } : resource,
      ),
    };
    return { configuration };
  };

  test("is retried until it succeeds, and keeps its private data between attempts", async () => {
    const retries = { attempts: expression("3"), interval: expression('"1.5ms"') };
    engine.hosts.failing.set("h1:/a", "partly");
    let tries = 0;
    engine.hosts.beforeApply = (target) => {
      if (target === "h1:/a" && ++tries === 3) engine.hosts.failing.clear();
    };
    expect(await engine.apply("", withOrigin({ retries }))).toMatchObject({ created: 12, failed: [] });
    expect(tries).toBe(3);
    expect(engine.hosts.priorPrivate.get("/a")).toBe("plan of /a");
  });

  test("fails after its last retry", async () => {
    const retries = { attempts: expression("2"), interval: expression("0") };
    engine.hosts.failing.set("h1:/a", "wholly");
    expect((await engine.apply("", withOrigin({ retries }))).failed).toHaveLength(1);
  });

  test("does not block later steps or handlers when it fails with ignore_errors", async () => {
    engine.hosts.failing.set("h1:/a", "wholly");
    const outcome = await engine.apply("", withOrigin({ ignoreErrors: expression("true") }));
    expect(outcome).toMatchObject({ created: 11, failed: [], notDone: [] });
    expect(outcome.diagnostics).toMatchObject([{ severity: "warning", summary: "It failed" }]);
    expect(engine.hosts.log).toContain("run h1:run");
  });
});

describe("a host that was removed from the circuit", () => {
  const without = () => {
    const left = steps("one").replaceAll('["h1","h2","h3","h4"]', '["h1","h2","h3"]');
    return fleetOptions({}, left);
  };

  test("causes a plan warning and an apply error with a next step if it is unreachable", async () => {
    await apply({});
    engine.hosts.down.add("h4");
    const { diagnostics } = await engine.plan("", without());
    expect(diagnostics).toContainEqual(
      expect.objectContaining({ severity: "warning", summary: "Failed to read a removed host" }),
    );
    const outcome = await engine.apply("", without());
    expect(outcome.failed.length).toBeGreaterThan(0);
    const details = outcome.diagnostics.map(({ detail }) => detail).join("\n");
    expect(details).toMatch(/If h4 no longer exists.*CONN3X_FORGET_HOSTS/);
    engine.hosts.down.clear();
    await engine.apply("", without());
    expect(engine.hosts.files.has("h4:/a")).toBe(false);
  });

  test("is cleaned up normally if it is reachable", async () => {
    await apply({});
    expect(await engine.apply("", without())).toMatchObject({ failed: [], deleted: 3, kept: 0 });
  });
});
