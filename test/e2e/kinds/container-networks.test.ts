/** Tests that containers survive changes of their networks. Debian 13 is needed for Podman's name resolution. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { applyWith, type Runner } from "../../engines/apply-with.ts";
import { findEngines } from "../../engines/engine.ts";
import { providerWorkspaces } from "../../engines/provider-workspaces.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { createKindFixture } from "../kind-fixture.ts";

const image = "localhost/web:1";

/** Makes an engine hang at the subcommand in `/run/stall`, and report the process that called it. */
const stallingEngine = `#!/bin/sh
if [ "$1 $2" = "$(cat /run/stall 2>/dev/null)" ]; then rm /run/stall; echo $PPID $$ >/run/stalled; exec sleep 600; fi
exec /usr/bin/\${0##*/} "$@"`;

describeLab("container networks", { timeout: 400_000 }, () => {
  const { lab, host, ssh, made, settled, again, apply, driver, planProblems, problem } = createKindFixture();
  lab.useProfile("debian-13");
  const open = providerWorkspaces();
  const must = async (script: string) => (await host().must(script)).trim();

  beforeAll(async () => {
    await must(`${readFileSync(join(import.meta.dirname, "../../support/lab/container-engines.sh"), "utf8")}
printf '[network]\\nfirewall_driver = "iptables"\\n' >>/etc/containers/containers.conf
apt-get install -y aardvark-dns
for engine in podman docker; do cat >/usr/local/bin/$engine <<'END'\n${stallingEngine}\nEND
chmod +x /usr/local/bin/$engine; done`);
  }, 500_000);

  describe.each([
    ["podman", "plain"],
    ["docker", "driven"],
  ] as const)("%s", (engine, external) => {
    const inspect = (format: string, names: string) =>
      must(`${engine} container inspect --format '${format}' ${names}`);
    const identify = (names: string) => inspect("{{.Id}} {{.State.Status}} {{.State.StartedAt}}", names);
    const listAddresses = (name: string) =>
      inspect("{{range $k, $v := .NetworkSettings.Networks}}{{$k}}={{$v.IPAddress}} {{end}}", name);
    /** Checks that the published port and the alias both lead to the container `web`. */
    async function expectReachable() {
      const get = (address: string) => `/bin/busybox wget -qO- http://${address}/etc/hostname`;
      const name = await inspect("{{.Config.Hostname}}", "web");
      expect(await must(`timeout 20 ${get("127.0.0.1:8080")}`)).toBe(name);
      expect(await must(`timeout 20 ${engine} exec peer ${get("www")}`)).toBe(name);
    }
    const cleanUp = () =>
      onTestFinished(async () => {
        await must(`${engine} rm -f $(${engine} ps -aq); ${engine} network prune -f`);
      });

    function setUp(runner: Runner, drift = "") {
      cleanUp();
      const workspace = open(findEngines()[0]!, {});
      const step = (name: string, kind: string, settings: string) =>
        `step "${name}" {\n${kind} {\nengine = "${engine}"\nname = "${name}"\n${settings}\n}\n${kind === "container" ? drift : ""}\n}\n`;
      const render = (subnet: string, network = "app") => {
        const common = `image = "${image}"\nnetworks = ["${network}"]`;
        return `circuit "test" {\n${renderHostBlocks(lab.lab, lab.hosts)}${[
          step("app", "container_network", `subnets = ["${subnet}"]`),
          step("other", "container_network", 'subnets = ["10.50.0.0/24"]'),
          step("web", "container", `${common}\nports = ["8080:80"]\noptions = ["--network-alias=www"]`),
          step("peer", "container", common),
          step("idle", "container", `${common}\nrunning = false`),
        ].join("")}}\n`;
      };
      return { workspace, render, run: applyWith(builtProgram, findEngines()[0]!, workspace, runner) };
    }

    test.for(["embedded", external] as const)(
      "keeps the containers when their subnet and their network change (%s)",
      async (runner) => {
        const { run, render } = setUp(runner);
        await run(render("10.42.0.0/24"));
        const before = await identify("web peer idle");

        const output = await run(render("10.44.0.0/23"));
        if (runner !== "plain")
          for (const name of ["web", "peer", "idle"])
            expect(output).toContain(`disconnects and reconnects the container ${name}`);
        expect(await listAddresses("web")).toMatch(/^app=10\.44\.0\.\d+$/);
        await expectReachable();

        expect(await run(render("10.44.0.0/23", "other"))).not.toContain("recreates the container");
        expect(await listAddresses("web")).toMatch(/^other=10\.50\.0\.\d+$/);
        await expectReachable();
        expect(await identify("web peer idle")).toBe(before);
        await must(`${engine} start idle`);
        expect(await listAddresses("idle")).toMatch(/^other=10\.50\.0\.\d+$/);
      },
    );

    // The hold keeps the containers' own steps from reconnecting them.
    test.for([
      ["embedded", engine === "podman" ? "network create" : "network connect"],
      ["plain", engine === "podman" ? "network connect" : "network create"],
    ] as const)("reconnects held containers after a kill (%s, %s)", async ([runner, command]) => {
      const { run, render, workspace } = setUp(runner, 'drift {\nmode = "warn"\n}');
      await run(render("10.42.0.0/24"));
      const before = await identify("web peer idle");

      await must(`rm -f /run/stalled; echo ${command} >/run/stall`);
      workspace.write("main.circuit.hcl", render("10.44.0.0/23"));
      const [cwd, args] = [workspace.directory, ["apply", "-auto-approve"]];
      if (runner === "plain") await builtProgram.run(["compile"], { cwd });
      const cli = runner === "plain" ? undefined : spawn("node", [builtProgram.file, ...args], { cwd });
      const { pid, result } = cli ? { pid: cli.pid!, result: once(cli, "exit") } : workspace.start(args);
      await must("timeout 120 sh -c 'until [ -s /run/stalled ]; do sleep 0.2; done'");
      process.kill(pid, "SIGKILL");
      await must("kill -9 $(cat /run/stalled)");
      await result.catch(() => undefined);
      expect(await listAddresses("web")).toBe("");

      await run(render("10.44.0.0/23"));
      expect(await listAddresses("web")).toMatch(/^app=10\.44\.0\.\d+$/);
      expect(await listAddresses("idle")).toBe("app=");
      await expectReachable();
      expect(await identify("web peer idle")).toBe(before);
      expect(await must(`${engine} volume ls -q`)).not.toContain("app");
    });

    const network = (subnet: string, name = "app") => ({ engine, name, subnets: [subnet] });
    const container = (name: string, settings: PlainObject = {}) => ({
      engine,
      name,
      image,
      networks: ["app"],
      ...settings,
    });
    const web = container("web", { ports: ["8080:80"], options: ["--network-alias=www"] });

    test("restores the network if the new subnet overlaps another or is too small", async () => {
      cleanUp();
      const labels = { note: "a,b" };
      const stored = await made("container_network", { ...network("10.42.0.0/24"), labels });
      await made("container_network", network("10.50.0.0/24", "other"));
      await made("container", web);
      await made("container", container("peer"));
      for (const subnet of ["10.50.0.0/23", "10.44.0.0/30"]) {
        const read = await driver("container_network").read(stored);
        const failed = await apply("container_network", network(subnet), read);
        expect(problem(failed)).toContain("the previous network was restored");
        expect(await listAddresses("web")).toMatch(/^app=10\.42\.0\.\d+$/);
        await expectReachable();
      }
      expect(JSON.parse(await must(`${engine} network inspect --format '{{json .Labels}}' app`))).toEqual(
        labels,
      );
    });

    test("refuses to disconnect a foreign container or one with a fixed address", async () => {
      cleanUp();
      await made("container_network", network("10.42.0.0/24"));
      await made("container", container("movable", { running: false }));
      await made("container", container("fixed", { running: false, options: ["--ip=10.42.0.9"] }));
      await must(`${engine} create --name guest ${image}; ${engine} network connect app guest`);
      const [{ detail = "" } = {}] = await planProblems("container_network", network("10.44.0.0/23"));
      expect(detail).toContain("the container guest uses it and was not created by a container step");
      expect(detail).toContain("the container fixed uses it with a fixed IP or MAC address");
      expect(detail).not.toContain("movable");
    });

    test("removes a network that a container has left only if the container can still start", async () => {
      cleanUp();
      const app = await made("container_network", network("10.42.0.0/24"));
      await must(`${engine} network create other`);
      const stored = await made("container", container("web", { running: false }));
      await made("container", container("web", { running: false, networks: ["other"] }), stored);
      const { diagnostics } = await driver("container_network").apply(app, undefined);
      expect(diagnostics.map(({ code }) => code)).toEqual(engine === "docker" ? ["object-in-use"] : []);
      await must(`${engine} start web`);
    });

    test("repairs a connection that lacks its alias or whose network was pruned", async () => {
      cleanUp();
      const app = await made("container_network", network("10.42.0.0/24"));
      let stored = await settled("container", web);
      const id = await inspect("{{.Id}}", "web");
      const listSideEffects = async (kind: string, settings: PlainObject, prior: typeof stored) =>
        (await driver(kind).plan(await driver(kind).read(prior), { ssh: ssh(), ...settings })).decision
          .besides;

      await must(`${engine} network disconnect app web; ${engine} network connect app web`);
      expect(await listSideEffects("container", web, stored)).toEqual([
        "reconnects the container to the network app",
      ]);
      stored = await settled("container", web, await driver("container").read(stored));
      await made("container", container("peer", { ports: ["80"] }));
      await expectReachable();
      expect(await listSideEffects("container_network", network("10.44.0.0/23"), app)).toEqual([
        "removes and recreates the network",
        "may change the automatically assigned host ports of peer",
        ...(engine === "podman"
          ? [expect.stringMatching(/^leaves host.containers.internal .* (web, peer|peer, web)$/)]
          : []),
        ...Array(2).fill(expect.stringMatching(/^disconnects and reconnects/)),
      ]);

      const stopped = { ...web, running: false };
      stored = await settled("container", stopped, stored);
      await must(`${engine} rm -f peer; ${engine} network prune -f`);
      await made("container_network", network("10.42.0.0/24"));
      // Podman does not prune the network of a stopped container.
      expect(await again("container", stopped, stored)).toBe(engine === "docker" ? "update" : "none");
      await settled("container", stopped, await driver("container").read(stored));
      await must(`${engine} start web`);
      await made("container", container("peer"));
      await expectReachable();
      expect(await inspect("{{.Id}}", "web")).toBe(id);
    });

    test("reverts manual connections in place, and recreates a container for a network mode", async () => {
      cleanUp();
      await must(`${engine} network create app; ${engine} network create other`);
      let stored = await settled("container", container("web", { networks: [] }));
      const before = await identify("web");
      await must(`${engine} network connect other web`);
      stored = await settled("container", container("web"), await driver("container").read(stored));
      expect(await listAddresses("web")).toMatch(/^app=\S+$/);
      stored = await settled("container", container("web", { networks: [] }), stored);
      expect(await listAddresses("web")).toMatch(/^(bridge|podman)=\S+$/);
      expect(await identify("web")).toBe(before);
      await settled("container", container("web", { networks: ["host"], running: false }), stored);
      expect(await inspect("{{.HostConfig.NetworkMode}}", "web")).toBe("host");
    });
  });
});
