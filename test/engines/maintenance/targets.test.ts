/** Tests steps, handlers and maintenance actions whose `run_on` lists two load balancers. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  circuit,
  command,
  getPort,
  inRoot,
  rollout,
  selectRunners,
  shop,
  takeLog,
  useProjects,
} from "./shop.ts";

const createProject = useProjects();

/** Gives each balancer its own port of the test's host, so that it can be turned off. */
async function startBalancers() {
  const start = async () => {
    const server = createServer((socket) =>
      pipeline(socket, connect(getPort(), "127.0.0.1"), socket, () => undefined),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    return {
      port,
      stop: () => server.close(),
      start: () => once(server.listen(port, "127.0.0.1"), "listening"),
    };
  };
  const balancers = { lb1: await start(), lb2: await start() };
  const declare = (names: readonly (keyof typeof balancers)[] = ["lb1", "lb2"]) =>
    circuit("lb", [], "").replace(
      /hosts = .*/,
      `hosts = { ${names.map((name) => `${name} = { address = "127.0.0.1", port = ${balancers[name].port} }`)} }`,
    );
  return { ...balancers, declare };
}

const both = "run_on = keys(circuit.lb.hosts)";
const skipping = `${both}\non_unreachable = "skip"`;
const actions = (runOn: string, suffix = " ${each.key}") => `
  before "drain" {\n${runOn}\n${command("drain", suffix)}\n}
  after "healthy" {\n${command("healthy")}\n}
  after "ready" {\n${runOn}\n${command("ready", suffix)}\n}
  after "done" {\n${command("done")}\n}`;
const site = (release: number, runOn: string, hosts = ["web1", "web2"]) =>
  shop({ release, hosts, maintenance: actions(runOn), more: rollout });
const deploy = (host: string, ...targets: readonly string[]) =>
  [
    ...targets.map((one) => `drain ${one}`),
    "build",
    "restart",
    "healthy",
    ...targets.map((one) => `ready ${one}`),
    "done",
  ].map((line) => `${host} ${line}`);

/** Sorts the lines of each action, whose targets run at the same time. */
function sortTargets(log: readonly string[]): readonly string[] {
  const position = (line: string) => log.findIndex((other) => other.slice(0, -1) === line.slice(0, -1));
  return log.toSorted((a, b) => position(a) - position(b) || a.localeCompare(b));
}

const members = (hosts: readonly string[], runOn: string, port = 80) =>
  circuit(
    "shop",
    hosts,
    `step "member" {
      ${runOn}
      file {
        path    = "${inRoot("${each.key}-${host.name}")}"
        content = "\${each.key == "lb1" ? ${port} : 80}"
      }
      notify = [handler.reload, handler.announce]
    }
    handler "reload" {\n${runOn}\ncommand { run = "echo reload \${each.key} >>${inRoot("log")}" }\n}
    handler "announce" {\n${runOn}\n${command("announce", " ${each.key}")}\n}`,
  );
const upstream = (runOn: string, name = "${each.key}") =>
  `step "upstream" {\n${runOn}\nfile {\npath = "ROOT/${name}"\ncontent = "up"\n}\n}`;
const listReloads = (log: readonly string[]) => log.filter((line) => line.startsWith("reload")).sort();

describe.each(selectRunners("embedded", "plain"))("$title", { timeout: 600_000 }, (runner) => {
  test("drains a host on every target, also when it is removed, but not on a target that is removed", async () => {
    const { declare } = await startBalancers();
    const { logOf } = createProject(runner);
    const one = (release: number, hosts = ["web1"]) => shop({ release, hosts, maintenance: actions(both) });
    await logOf(declare() + shop({ maintenance: actions('run_on = "lb1"', " lb1") }));
    expect((await logOf(declare() + one(1))).join()).not.toContain("drain");
    expect(sortTargets(await logOf(declare() + one(2)))).toEqual(deploy("web1", "lb1", "lb2"));
    expect((await logOf(declare(["lb2"]) + one(2))).join()).not.toContain("drain");
    expect(await logOf(declare(["lb2"]) + one(2))).toEqual([]);
    expect(await logOf(declare(["lb2"]) + one(2, []))).toEqual(["web1 drain lb2"]);
  });

  test("runs a handler once on each target that has changed", async () => {
    const { declare } = await startBalancers();
    const { logOf } = createProject(runner);
    expect((await logOf(declare() + members(["web1", "web2"], both))).toSorted()).toEqual([
      "reload lb1",
      "reload lb2",
      ...["web1", "web2"].flatMap((host) => [`${host} announce lb1`, `${host} announce lb2`]),
    ]);
    expect(listReloads(await logOf(declare() + members(["web1", "web2"], both, 81)))).toEqual(["reload lb1"]);
    expect(listReloads(await logOf(declare() + members([], both)))).toEqual(["reload lb1", "reload lb2"]);
  });
});

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  test("deploys without a target that is down, and returns the hosts to service there later", async () => {
    const { declare, lb1 } = await startBalancers();
    const { apply, logOf } = createProject(runner);
    await logOf(declare() + site(1, skipping));
    lb1.stop();
    const { log, output } = await apply(declare() + site(2, skipping));
    expect(log).toEqual([...deploy("web1", "lb2"), ...deploy("web2", "lb2")]);
    expect(output).toContain("for lb1 stays pending");
    expect(output).not.toContain("without being taken out of service");
    expect(await logOf(declare() + site(2, skipping))).toEqual([]);
    await lb1.start();
    const later = await logOf(declare() + site(2, skipping));
    expect(later.filter((line) => /drain|build|ready lb1/.test(line))).toEqual([
      "web1 ready lb1",
      "web2 ready lb1",
    ]);
    expect(await logOf(declare() + site(2, skipping))).toEqual([]);
  });

  test.each([
    ["a target leaves the list", upstream(skipping), upstream(skipping.replace(both, 'run_on = ["lb2"]'))],
    ["a step with several targets is removed", upstream(skipping), ""],
    ["a step with one target is removed", upstream('run_on = "lb1"', "lb1"), ""],
  ])("drains no host for a deletion on a target that is down, if %s", async (_, before, after) => {
    const { declare, lb1 } = await startBalancers();
    const { logOf, configure, run, forgetHost } = createProject(runner);
    const maintenance = actions('run_on = ["lb2"]');
    await logOf(declare() + shop({ maintenance, more: before.replace("ROOT", inRoot(".")) }));
    lb1.stop();
    const edited = declare() + shop({ release: 2, maintenance, more: after.replace("ROOT", inRoot(".")) });
    await configure(edited);
    const output = await run(1, "apply", "-auto-approve");
    expect(takeLog()).toEqual([]);
    expect(output).toContain(`CONN3X_FORGET_HOSTS to 127.0.0.1:${lb1.port} `);
    forgetHost(`127.0.0.1:${lb1.port}`);
    expect(await logOf(edited)).toEqual(deploy("web1", "lb2"));
  });
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test("changes no host if it reaches no target, or if it may not skip one", async () => {
    const { declare, lb1, lb2 } = await startBalancers();
    const { logOf, configure, run } = createProject(runner);
    await logOf(declare() + site(1, skipping));
    lb1.stop();
    lb2.stop();
    await configure(declare() + site(2, skipping));
    await run(1, "apply", "-auto-approve");
    expect(takeLog()).toEqual([]);

    await lb2.start();
    await configure(declare() + site(2, both));
    const output = await run(1, "apply", "-auto-approve");
    expect(takeLog()).toEqual(["web1 drain lb2"]);
    expect(output).toContain(`run_on target`);
    expect(output).not.toMatch(/-limit[= ]'!web1|-exclude=web1|web1 (?:is|was) (?:unreachable|not read)/);
  });

  test("names the target when a deletion on it fails", async () => {
    const { declare, lb1 } = await startBalancers();
    const { logOf, configure, run } = createProject(runner);
    await logOf(declare() + members(["web1"], skipping));
    lb1.stop();
    await configure(declare() + members(["web1"], skipping.replace(both, 'run_on = ["lb2"]')));
    const output = await run(1, "apply", "-auto-approve");
    expect(output).toContain(`CONN3X_FORGET_HOSTS to 127.0.0.1:${lb1.port} `);
    expect(output).not.toMatch(/If web1 no longer exists|set on_unreachable/);
  });

  test("keeps a skipped step and handler pending, also in the first apply", async () => {
    const { declare, lb1 } = await startBalancers();
    const { logOf } = createProject(runner);
    lb1.stop();
    expect(await logOf(declare() + members(["web1"], skipping))).toEqual(["reload lb2", "web1 announce lb2"]);
    await lb1.start();
    expect(listReloads(await logOf(declare() + members(["web1"], skipping)))).toEqual(["reload lb1"]);
    lb1.stop();
    expect(listReloads(await logOf(declare() + members(["web2"], skipping)))).toEqual(["reload lb2"]);
    await lb1.start();
    expect(listReloads(await logOf(declare() + members(["web2"], skipping)))).toEqual(["reload lb1"]);
  });

  test("reports a host that one target has not returned to service", async () => {
    const { declare } = await startBalancers();
    const { logOf, apply } = createProject(runner);
    const failsOnLb1 = (release: number) =>
      declare() + site(release, both, ["web1"]).replace("fail-ready ]", "fail-ready-${each.key} ]");
    await logOf(failsOnLb1(1));
    expect((await apply(failsOnLb1(2), "ready-lb1")).output).toContain("have not succeeded on web1");
    expect(await logOf(failsOnLb1(2))).toEqual(["web1 ready lb1", "web1 done"]);
  });

  test("drains on the reachable targets in a procedure", async () => {
    const { declare, lb1 } = await startBalancers();
    const { configure, run } = createProject(runner);
    const asProcedure = (release: number) =>
      declare() + site(release, skipping, ["web1"]).replace('circuit "shop"', 'procedure "shop"');
    await configure(asProcedure(1));
    await run(0, "procedure", "shop", "-auto-approve");
    expect(sortTargets(takeLog())).toEqual(deploy("web1", "lb1", "lb2"));
    lb1.stop();
    await configure(asProcedure(2));
    await run(0, "procedure", "shop", "-auto-approve");
    expect(takeLog()).toEqual(deploy("web1", "lb2"));
  });
});

describe.each(selectRunners("plain"))("$title", { timeout: 600_000 }, (runner) => {
  test("advises a command that deploys without a target that is down", async () => {
    const { declare, lb1 } = await startBalancers();
    const { logOf, configure, run, conn3x } = createProject(runner);
    const step = upstream(skipping).replace("ROOT", inRoot("."));
    const release = (number: number) =>
      declare() +
      shop({ release: number, maintenance: actions(skipping), more: step.replace('"up"', `"${number}"`) });
    await logOf(release(1));
    lb1.stop();
    await configure(release(2));
    const advice = (await run(1, "plan")).replace(/\s+/g, " ");
    expect(advice).toContain('"conn3x apply -engine=tofu"');
    expect(advice).not.toContain("exclude_hosts");

    await configure(`provider "conn3x" {\nexclude_hosts = ["127.0.0.1:${lb1.port}"]\n}\n${release(2)}`);
    expect((await run(1, "plan")).replace(/\s+/g, " ")).toContain('run "conn3x apply" instead');
    const outcome = await conn3x("apply", "-auto-approve", `-engine=${runner.engine.program}`);
    expect(outcome.status, outcome.output).toBe(0);
    expect(takeLog()).toEqual(deploy("web1", "lb2"));
  });
});
