import { describe, expect, test } from "vitest";
import {
  actions,
  change,
  circuit,
  hosts,
  inRoot,
  logged,
  migration,
  on,
  perRelease,
  rollout,
  selectRunners,
  shop,
  twoMaintenances,
  useProjects,
  web1,
} from "./shop.ts";

const createProject = useProjects();

const afterBase = (baseHosts: readonly string[]) => (release: number) =>
  circuit("base", baseHosts, perRelease("base", release)) +
  shop({ hosts, release, more: `${rollout}\ndepends_on = [circuit.base]` });
const tolerant = (more: (release: number) => string) => (release: number) =>
  shop({ hosts, release, more: `rollout {\nmax_failures = 2\n}\n${more(release)}` });

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  const failures = [
    { cause: "a dependency fails on the first host", text: afterBase(hosts), failing: "base-web1" },
    { cause: "a dependency fails on another host", text: afterBase(["db1"]), failing: "base" },
    { cause: "a run_once step fails", text: tolerant(migration), failing: "migrate" },
    { cause: "the host of a run_once step fails", text: tolerant(migration), failing: "build-web1" },
  ];

  test.each(runner.mode === "embedded" ? failures : failures.slice(0, 1))(
    "drains no further host after $cause",
    async ({ text, failing }) => {
      const { logOf } = createProject(runner);
      await logOf(text(1));
      const log = await logOf(text(2), failing);
      expect(log.filter((line) => /^web[23] (?!base)/.test(line))).toEqual([]);
      const returned = (await logOf(text(1))).filter((line) => line.endsWith("ready"));
      expect(returned).toEqual(log.includes("web1 drain") ? web1("ready") : []);
    },
  );
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test.each([1, 2])("finishes the maintenance of a dependency first, with %i hosts", async (count) => {
    const { logOf } = createProject(runner);
    const some = hosts.slice(0, count);
    const text = twoMaintenances(some);
    await logOf(text(1));
    expect(await logOf(text(2))).toEqual([
      ...some.flatMap((host) => on(host, ["mute", "drain", "base", "healthy", "ready"])),
      ...some.flatMap((host) => on(host, change)),
    ]);
  });

  test("drains a single host before a dependency deletes an object", async () => {
    const { logOf } = createProject(runner);
    const maintenance = actions(`command { run = "test -e ${inRoot("library")} && ${logged("drain")}" }`);
    const text = (release: number, step: string) =>
      circuit("base", ["web1"], `${step}\n${perRelease("base", 1)}`) +
      shop({ release, maintenance, more: `${rollout}\ndepends_on = [circuit.base]` });
    await logOf(text(1, `step "library" {\nfile {\npath = "${inRoot("library")}"\ncontent = ""\n}\n}`));
    expect(await logOf(text(2, ""))).toEqual(web1(...change));
  });

  test("stops the other hosts at a failed run_once step without a rollout", async () => {
    const { logOf } = createProject(runner);
    const text = circuit("shop", hosts, `${migration(1)}\n${perRelease("switch", 1)}`);
    expect(await logOf(text, "migrate")).toEqual(web1("migrate"));
  });
});
