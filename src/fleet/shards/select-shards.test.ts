import { beforeEach, describe, expect, test } from "vitest";
import { loadProcedure } from "../../compiler/index.ts";
import { embeddedEngine, type RunFilterOptions } from "../../engine/index.ts";
import { storedInstance } from "../../engine/testing/store-instances.ts";
import { kinds } from "../../resources/index.ts";
import type { Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { compileFleetProject, formatCircuit } from "../testing/fleet-project.ts";
import { connectMemoryStorage, createMemoryData, type MemoryData } from "../testing/memory-storage.ts";
import { moveHosts } from "./move-hosts.ts";
import { loadFleetLayout, selectShards } from "./select-shards.ts";
import { isStaleShard, readShardMap, readShards } from "./shard-map.ts";
import { collectDiagnostics, withShardSession } from "./shard-session.ts";
import { splitState } from "./split-state.ts";

async function findStaleShards(storage: FleetStorage, shards: readonly Shard[]) {
  const map = await readShardMap(storage);
  return shards.filter((shard) => isStaleShard(map, shard)).map(({ id }) => id);
}

let data: MemoryData;
let storage: FleetStorage;
beforeEach(() => {
  data = createMemoryData();
  storage = connectMemoryStorage(data);
});

/** Returns a circuit whose hosts are written as `NAME` or `NAME@ZONE`. Each host's address is its name. */
function web(...hosts: readonly string[]): string {
  const items = hosts.map((host) => {
    const [name, zone] = host.split("@");
    return `${name} = { address = "${name}"${zone ? `, zone = "${zone}"` : ""} }`;
  });
  return formatCircuit("web", `{ ${items.join(", ")} }`);
}

const summarize = (shards: readonly Shard[]) =>
  shards.map(({ id, zone, hosts }) => `${id}: ${id === "root" ? zone : hosts.join(" ")}`);

async function select(text: string, selection: RunFilterOptions = {}) {
  const { shards, diagnostics } = await selectShards(storage, compileFleetProject(text), selection);
  expect(diagnostics).toEqual([]);
  return summarize(shards);
}

/** Returns the errors with the source text that each one points to. */
async function refuse(text: string, selection: RunFilterOptions = {}) {
  const { shards, diagnostics } = await selectShards(storage, compileFleetProject(text), selection);
  expect(shards).toEqual([]);
  return diagnostics.map((one) => ({
    ...one,
    source: one.range?.file.text.slice(one.range.start, one.range.end),
  }));
}

const move = (text: string, hosts: readonly string[], destination: string) =>
  collectDiagnostics(() =>
    moveHosts(storage, loadFleetLayout(compileFleetProject(text)), { hosts, destination, lockTimeout: 0 }),
  );

const store = (shard: string, key: string, name = "web__a", type = "conn3x_file") =>
  withShardSession(storage, { operation: "test", lockTimeout: 0 }, (session) =>
    session.edit(shard, (state) => state.put(type, name, storedInstance(key))),
  );

describe("the assignment", () => {
  test("fills the shards of each zone up to their size", async () => {
    expect(await select(web("c", "b", "a", "d@dmz"))).toEqual([
      "root: default",
      "default-1: a b",
      "default-2: c",
      "dmz-1: d",
    ]);
  });

  test("never moves a host when others are added or removed", async () => {
    await select(web("b", "c", "d"));
    expect(await select(web("a", "c", "d", "e"))).toEqual([
      "root: default",
      "default-1: b c",
      "default-2: a d",
      "default-3: e",
    ]);
  });

  test("puts the root shard in the first zone if no host is in the default zone", async () => {
    expect(await select(web("a@office", "b@dmz"), { limit: ["a"] })).toEqual(["root: dmz", "office-1: a"]);
  });

  test("keeps the names of one machine together, even beyond the size", async () => {
    await select(web("a", "b"));
    const other = '{ c = "A", d = { address = "a", port = 2222 }, e = { address = "a", zone = "dmz" } }';
    expect(await select(web("a", "b") + formatCircuit("db", other))).toEqual([
      "root: default",
      "default-1: a b c",
      "default-2: d",
      "dmz-1: e",
    ]);
  });

  test("puts a renamed host into the shard of its old name", async () => {
    await select(web("a", "b"));
    const renamed = formatCircuit("web", '{ a = "a", z = "b" }', "moved {\nfrom = host.b\nto = host.z\n}");
    expect(await select(renamed)).toEqual(["root: default", "default-1: a b z"]);
  });

  test.each([
    ["an empty workspace", []],
    ["a sharded workspace", ["a"]],
  ])("writes nothing for a plan in %s, and selects the shards of the apply", async (_title, earlier) => {
    if (earlier.length > 0) await select(web(...earlier));
    const before = structuredClone(data);
    const text = web("a", "b", "c@dmz");
    const { shards } = await selectShards(storage, compileFleetProject(text), {}, true);
    expect(data).toEqual(before);
    expect(await findStaleShards(storage, shards)).toEqual([]);
    expect(await select(text)).toEqual(summarize(shards));
    expect(await findStaleShards(storage, shards)).toEqual([]);
    await move(text, ["b"], "new");
    expect(await findStaleShards(storage, shards)).toEqual(["default-1"]);
  });

  test("keeps the hosts that two clients add at the same time", async () => {
    await select(web("a"));
    await Promise.all([select(web("a", "b")), select(web("a", "c"))]);
    expect((await readShards(storage)).flatMap(({ hosts }) => hosts).sort()).toEqual(["a", "b", "c"]);
  });

  test("writes the map once for 10,000 new hosts, and not at all in the next run", async () => {
    await select(web("h0-0"));
    const hosts =
      '{ for pair in setproduct(range(100), range(100)) : "h${pair[0]}-${pair[1]}" => "h${pair[0]}-${pair[1]}" }';
    const project = compileFleetProject(formatCircuit("web", hosts), 250);
    const before = data.writes;
    expect((await selectShards(storage, project, {})).shards).toHaveLength(41);
    expect((await selectShards(storage, project, { limit: ["h7-7"] })).shards).toHaveLength(2);
    expect(data.writes).toBe(before + 1);
  });

  test("gives a procedure the zones of the hosts that it filters", async () => {
    const { configuration } = compileFleetProject(
      `${web("a", "b@dmz")}procedure "p" {
        hosts = { for name, host in circuit.web.hosts : name => host if name == "b" }
        step "s" {\ncommand {\nrun = "true"\n}\n}
      }`,
    );
    const procedure = await loadProcedure(configuration, configuration.procedures![0]!, { kinds });
    const { shards, diagnostics } = await selectShards(
      storage,
      { configuration: procedure, variables: [] },
      {},
    );
    expect(diagnostics).toEqual([]);
    expect(summarize(shards)).toEqual(["root: dmz", "dmz-1: b"]);
  });

  async function selectForProcedure(members: string) {
    const root = compileFleetProject(
      `${web("a", "b@dmz")}procedure "p" {\n${members}\ncommand {\nrun = "true"\n}\n}\n}`,
    );
    const configuration = await loadProcedure(root.configuration, root.configuration.procedures![0]!, {
      kinds,
    });
    return selectShards(storage, { configuration, variables: [], root }, {});
  }

  test("does not open the shards of the hosts that a procedure could name in run_on", async () => {
    const { shards } = await selectForProcedure('hosts = { a = "a" }\nstep "s" {\nrun_on = "a"');
    expect(summarize(shards)).toEqual(["root: default", "default-1: a"]);
  });

  test("refuses a procedure that omits the zone of a circuit's host", async () => {
    const { diagnostics } = await selectForProcedure('hosts = { b = "b" }\nstep "s" {');
    expect(diagnostics).toMatchObject([{ code: "host-zone-conflict", host: "b" }]);
  });
});

describe("-limit", () => {
  test("selects the shards of the matching hosts and groups", async () => {
    const text = formatCircuit("web", '{ a = "a", b = "b", c = { address = "c", groups = ["canary"] } }');
    expect(await select(text, { limit: ["canary"] })).toEqual(["root: default", "default-2: c"]);
    expect(await select(text, { limit: ["!c"] })).toEqual(["root: default", "default-1: a b"]);
    expect(await refuse(text, { limit: ["canarx"] })).toMatchObject([
      { summary: "Unknown host or group canarx" },
    ]);
    expect(await refuse(text, { limit: ["a", "&b"] })).toMatchObject([{ code: "no-hosts-selected" }]);
  });

  test("selects the shard of a removed host for as long as it has instances", async () => {
    await select(web("a", "b@dmz"));
    expect(await select(web("a"))).toEqual(["root: default", "default-1: a"]);
    await store("dmz-1", "b");
    expect(await select(web("a"), { limit: ["b"] })).toEqual(["root: default", "dmz-1: b"]);
  });
});

describe("a run is refused", () => {
  test("while the state is not split", async () => {
    await store("root", "a");
    expect(await refuse(web("a"))).toMatchObject([
      { detail: expect.stringContaining('"conn3x shards split"') },
    ]);
    expect(data.objects.size).toBe(0);
  });

  test("until a host whose zone has changed is moved with the suggested command", async () => {
    await select(web("a", "b"));
    expect(await refuse(web("a", "b@dmz"))).toMatchObject([
      {
        code: "host-zone-changed",
        source: '"dmz"',
        detail: expect.stringContaining('"conn3x shards move b new"'),
      },
    ]);
    await move(web("a", "b@dmz"), ["b"], "new");
    expect(await select(web("a", "b@dmz"))).toEqual(["root: default", "default-1: a", "dmz-1: b"]);
  });

  test("until two names of one machine are in one shard", async () => {
    await select(web("a", "b", "c"));
    const text = formatCircuit("web", '{ a = "a", b = "b", c = "a" }');
    expect(await refuse(text)).toMatchObject([
      { detail: expect.stringContaining('"conn3x shards move c default-1"') },
    ]);
    await move(text, ["c"], "default-1");
    expect(await select(text)).toEqual(["root: default", "default-1: a b c"]);
  });

  test("until a host that is renamed into another zone is moved with the suggested command", async () => {
    await select(web("a", "b@dmz"));
    const text = web("a", "c").replace(/}\s*$/, "moved {\nfrom = host.b\nto = host.c\n}\n}\n");
    expect(await refuse(text)).toMatchObject([
      { detail: expect.stringContaining('"conn3x shards move b default-1"') },
    ]);
    expect((await move(text, ["b"], "default-1")).diagnostics).toEqual([]);
    expect(await select(text)).toEqual(["root: default", "default-1: a b c"]);
  });

  const step = "conn3x_file.plain.id";
  const plain = 'resource "conn3x_file" "plain" {\npath = "/p"\ncontent = ""\nssh = {\naddress = "h"\n}\n}\n';
  const withZone = (zone: string) => formatCircuit("web", `{ a = { address = "a", zone = ${zone} } }`);
  test.each([
    [
      "two zones for a host",
      web("a") + formatCircuit("db", '{ a = { address = "a", zone = "dmz" } }'),
      "host-zone-conflict",
      '"dmz"',
    ],
    ["a computed zone that is invalid", withZone('upper("dmz")'), "invalid-host-zone", 'upper("dmz")'],
    ["a sensitive zone", withZone('sensitive("dmz")'), "fleet-hosts-unknown", 'sensitive("dmz")'],
    ["a zone from a resource", plain + withZone(step), "fleet-hosts-unknown", step],
    [
      "a name from a resource",
      plain + formatCircuit("web", `{ (${step}) = "a" }`),
      "fleet-hosts-unknown",
      `{ (${step}) = "a" }`,
    ],
    [
      "an error in a local value",
      `locals {\nall = {}.x\n}\n${formatCircuit("web", "local.all")}`,
      "unsupported-attribute",
      "x",
    ],
    [
      "a move to a step from a resource without a host",
      `${web("a")}moved {\nfrom = conn3x_file.old\nto = conn3x_file.web__a["a"]\n}\n`,
      "move-between-shards",
      "moved",
    ],
  ])("for %s", async (_title, text, code, source) => {
    expect(await refuse(text)).toMatchObject([{ code, source }]);
    expect(data.writes).toBe(0);
  });
});

test("validation reports conflicting zones, but accepts hosts from a variable without a value", async () => {
  const validate = (text: string) =>
    embeddedEngine.validate({
      configuration: compileFleetProject(text).configuration,
      variables: { inputs: [], diagnostics: [], incomplete: false },
      connect: () => Promise.reject(new Error("Validation needs no connection")),
    });
  expect(await validate(web("a@dmz") + formatCircuit("db", '{ a = "a" }'))).toMatchObject([
    { code: "host-zone-conflict" },
  ]);
  expect(await validate(`variable "all" {}\n${formatCircuit("web", "var.all")}`)).toEqual([]);
});

describe("a move", () => {
  test.each([
    [["c"], "default-1", "would have 3 hosts"],
    [["a"], "dmz-1", 'is in zone "default"'],
    [["a"], "root", "No shard that can hold hosts"],
    [["x"], "new", "neither in the configuration nor in a shard"],
  ])("of %s to %s is refused", async (hosts, destination, detail) => {
    const text = web("a", "b", "c", "d@dmz");
    const before = await select(text);
    expect((await move(text, hosts, destination)).diagnostics).toMatchObject([
      { detail: expect.stringContaining(detail) },
    ]);
    expect(await select(text)).toEqual(before);
  });

  test("makes the old shard of a requested run stale, but an added host does not", async () => {
    await select(web("a", "b", "c"));
    const requested = await readShards(storage);
    await select(web("a", "b", "c", "d"));
    expect(await findStaleShards(storage, requested)).toEqual([]);
    await move(web("a", "b", "c"), ["b"], "new");
    expect(await findStaleShards(storage, requested)).toEqual(["default-1"]);
  });
});

describe("a split", () => {
  const split = (text: string) => splitState(storage, loadFleetLayout(compileFleetProject(text)), 0);

  test("drops the removed hosts that have no instances", async () => {
    await select(web("a", "b", "c"));
    await store("default-1", "b");
    expect(summarize((await split(web("c"))).shards)).toEqual(["default-1: b", "default-2: c"]);
  });

  test("leaves a shared handler in the root shard", async () => {
    const text = formatCircuit(
      "web",
      '{ a = "a", lb = "lb" }',
      'step "b" {\nfile {\npath = "/b"\n}\nnotify = [handler.h]\n}\nhandler "h" {\nrun_on = "lb"\ncommand {\nrun = "true"\n}\n}',
    );
    const { type, name } = compileFleetProject(text).configuration.resources.find(
      ({ origin }) => origin?.isShared,
    )!;
    await store("root", "lb", name, type);
    await store("root", "lb");
    expect(await split(text)).toMatchObject({ moved: 1 });
    expect(data.states.get("root")).toContain(name);
  });
});
