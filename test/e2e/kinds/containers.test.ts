/** Tests containers, networks and volumes with Debian's Podman and Docker. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { kinds } from "../../../src/resources/index.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";
import { containerCases } from "../removal/cases.ts";
import { defineRemovalTests } from "../removal/removal-suite.ts";

describeLab("containers", () => {
  const { lab, host, made, settled, apply, driver, planProblems, problem, object } = createKindFixture();
  const must = async (script: string) => (await host().must(script)).trim();
  const refused = async (kind: string, settings: PlainObject, text: string) =>
    expect(await planProblems(kind, settings)).toMatchObject([{ detail: expect.stringContaining(text) }]);

  beforeAll(async () => {
    await must(readFileSync(join(import.meta.dirname, "../../support/lab/container-engines.sh"), "utf8"));
  }, 500_000);

  labContractSuite(lab, import.meta.filename);
  defineRemovalTests(lab, containerCases);

  test.for(["--runtime=/opt/theirs", "--conmon=/opt/theirs", "--hooks-dir=/opt/hooks"])(
    "refuses a user's program in %s",
    async (option) => {
      await must(`mkdir -p /opt/hooks; install -o plain /dev/null /opt/hooks/a.json
printf '#!/bin/sh\\ntouch /tmp/ran\\n' >/opt/theirs; chmod 755 /opt/theirs; chown plain /opt/theirs`);
      const settings = { engine: "podman", name: "program", image: "localhost/web:1", options: [option] };
      expect(problem(await apply("container", settings))).toContain("can be modified by another user");
      await must("[ ! -e /tmp/ran ] && ! podman container inspect program");
    },
  );

  describe.each([
    ["podman", 1],
    ["docker", 2],
  ])("%s", { timeout: 300_000 }, (engine, n) => {
    const base = { engine, image: "localhost/web:1" };
    const served = (path: string) => must(`busybox wget -qO- http://127.0.0.1:808${n}${path}`);
    const idOf = (name: string) => must(`${engine} container inspect --format '{{.Id}}' ${name}`);

    test("manages a fully configured container through edits, drift, a failed start and removal", async () => {
      await settled("container_network", {
        engine,
        name: "front",
        subnets: [`10.6${n}.0.0/24`],
        gateways: [`10.6${n}.0.9`],
      });
      await settled("container_network", { engine, name: "back", labels: { a: 'b,"c"' } });
      await settled("container_volume", { engine, name: "pages" });
      const settings = {
        ...base,
        name: "site",
        ports: [`808${n}:80`],
        volumes: ["pages:/pages", "/etc/hostname:/name:ro"],
        networks: ["front", "back"],
        environment: { "odd.name": ' "a" $b #c', GONE: "1", EMPTY: "" },
        secret_environment: { KEY: "HUSH\nHUSH", TOKEN: "HUSH-1" },
        labels: { rule: 'Host("a", "b")' },
        options: ["--shm-size=16m"],
        restart: "always",
      };
      const first = await settled("container", settings);
      expect(await served("/name")).toBe(host().name);
      expect(await must(`${engine} exec site /bin/busybox env`)).toContain("KEY=HUSH\nHUSH\n");
      expect(JSON.stringify(object(first)) + Buffer.from(first.private)).not.toContain("HUSH");
      // Podman records its command line, so a single match proves that the secret appears only in the environment.
      expect(await must(`${engine} container inspect site | grep -c HUSH-1`)).toBe("1");
      await must(`${engine} exec site /bin/busybox sh -c 'echo kept >/data/file; : >/pages/file'`);
      await refused(
        "container_network",
        { engine, name: "back", internal: true },
        "the container site uses it",
      );

      const edited = { ...settings, environment: null, secret_environment: { TOKEN: "HUSH-2" } };
      const second = await settled("container", edited, first);
      expect((await must(`${engine} exec site /bin/busybox env`)).match(/GONE|HUSH.*/g)).toEqual(["HUSH-2"]);
      expect(await served("/data/file")).toBe("kept");

      const id = await idOf("site");
      const command = ["/bin/busybox", "sh", "-c", "echo no licence; exit 3"];
      const failed = await apply("container", { ...edited, secret_environment: null, command }, second);
      expect(problem(failed)).toMatch(/no licence.*previous container was restored/s);
      expect(await served("/data/file")).toBe("kept");

      await must(`${engine} stop site`);
      const third = await settled("container", edited, await driver("container").read(second));
      expect(await idOf("site")).toBe(id);
      await must(`${engine} network disconnect back site`);
      const drifted = await driver("container").read(third);
      expect(object(drifted).networks).toEqual(["front"]);

      expect((await driver("container").apply(drifted, undefined)).diagnostics).toEqual([]);
      expect(await must(`${engine} ps -aq --filter name=site`)).toBe("");
      await refused("container_volume", { engine, name: "pages", labels: { a: "b" } }, "it may contain data");
    });

    test("a multi-line variable reaches the container and not the engine", async () => {
      await must(
        `printf '#!/bin/sh\\ntouch /run/hijacked\\n' >/home/plain/${engine}; chmod +x /home/plain/${engine}; rm -f /run/hijacked`,
      );
      const environment = { PATH: "/home/plain:/usr/bin:\n", DOCKER_HOST: "a\nb", TEXT: 'a,"b"\n=c\r' };
      const applied = await apply("container", { ...base, name: "lines", running: false, environment });
      expect(await must("ls /run")).not.toContain("hijacked");
      expect(
        JSON.parse(await must(`${engine} container inspect --format '{{json .Config.Env}}' lines`)),
      ).toEqual(expect.arrayContaining(Object.entries(environment).map((entry) => entry.join("="))));
      expect(applied.diagnostics).toEqual([]);
    });

    test.each([
      ["container", { ...base, running: false }, ".Config.Labels"],
      ["container_network", { engine }, ".Labels"],
      ["container_volume", { engine }, ".Labels"],
    ])("a label of a %s cannot add another label", async (kind, settings, field) => {
      const labels = { note: 'a,added=b,"c"' };
      await made(kind, { ...settings, name: "labelled", labels });
      const noun = kind.replace("container_", "");
      const found = JSON.parse(await must(`${engine} ${noun} inspect --format '{{json ${field}}}' labelled`));
      expect(found).toMatchObject(labels);
      expect(found).not.toHaveProperty("added");
    });

    test("adopts a manually created container, and recreates it when its tag, options or triggers change", async () => {
      await must(
        `${engine} tag localhost/web:1 moving; ${engine} create --name found -e A=b -p 127.0.0.1:90-91:90-91/udp -v /etc/:/e:ro moving`,
      );
      const settings = {
        engine,
        name: "found",
        image: "moving",
        running: false,
        environment: { A: "b" },
        ports: ["127.0.0.1:90-91:90-91/udp"],
        volumes: ["/etc:/e:ro"],
      };
      const id = await idOf("found");
      const adopted = await settled("container", settings);
      expect(await idOf("found")).toBe(id);
      await must(`${engine} tag localhost/web:2 moving`);
      const updated = await made("container", settings, await driver("container").read(adopted));
      await must(`${engine} container inspect found | grep VERSION=2`);
      const hardened = await made("container", { ...settings, options: ["--read-only"] }, updated);
      const before = await idOf("found");
      await made("container", { ...settings, options: ["--read-only"], triggers: { config: "b" } }, hardened);
      expect(await idOf("found")).not.toBe(before);
      await must(`${engine} container inspect found | grep 'ReadonlyRootfs": true'`);
    });

    test("keeps anonymous volumes when a replacement was killed between its two renames", async () => {
      const volumeOf = (name: string) =>
        must(`${engine} container inspect --format '{{(index .Mounts 0).Name}}' ${name}`);
      await must(`for age in old new; do ${engine} create --name killed.conn3x-$age ${base.image}; done`);
      const volume = await volumeOf("killed.conn3x-old");
      await made("container", { ...base, name: "killed", running: false });
      expect(await volumeOf("killed")).toBe(volume);
      expect(await must(`${engine} ps -a --filter name=killed --format '{{.Names}}'`)).toBe("killed");
    });

    test("the plan reports a missing network and a missing bind mount source", async () => {
      await must(`${engine} network create intranet`);
      await refused("container", { ...base, name: "new", networks: ["intrnet"] }, 'Did you mean "intranet"?');
      await refused(
        "container",
        { ...base, name: "new", volumes: ["/etc/nothing.conf:/a"] },
        'The file or directory "/etc/nothing.conf" in volumes does not exist',
      );
    });
  });

  // The paths are checked before the engine runs, so one engine is enough.
  describe("host paths", () => {
    const engine = "docker";
    const base = { engine, image: "localhost/web:1" };
    const binding = (path: string) => ({ ...base, running: false, volumes: [`${path}:/data`] });
    const boundVolume = (path: string) => ({ engine, options: { type: "none", o: "bind", device: path } });
    const userPaths =
      "runuser -u plain -- sh -c 'cd; mkdir -p own; touch env; ln -sfn /etc foreign; ln -sfn own linked'";

    test.each([
      ["container", binding],
      ["container_volume", boundVolume],
    ])("a %s does not bind root's directory through a user's link", async (kind, settings) => {
      await must(userPaths);
      const allowed = { name: "bound", allow_replaceable_paths: true };
      const attempt = await apply(kind, { ...settings("/home/plain/foreign/ssh"), ...allowed });
      expect(problem(attempt)).toContain("/home/plain/foreign is another user's symbolic link");
      await must(`! ${engine} ${kind.replace("container_", "")} inspect bound`);
      await made(kind, { ...settings("/home/plain/linked"), ...allowed });
    });

    test.each([
      ["volumes", "container", binding("/home/plain/own")],
      ["--mount", "container", { ...base, options: ["--mount=type=bind,src=/home/plain/own,dst=/data"] }],
      ["volumes with two slashes", "container", binding("//home/plain/own")],
      [
        "--mount with ..",
        "container",
        { ...base, options: ["--mount=type=bind,src=/no/../home/plain/own,dst=/data"] },
      ],
      [
        "volume-opt",
        "container",
        { ...base, options: ["--mount=type=volume,dst=/data,volume-opt=device=/home/plain/own"] },
      ],
      ["--env-file", "container", { ...base, options: ["--env-file=/home/plain/env"] }],
      ["a pattern", "container", { ...base, options: ["--mount=type=glob,src=/home/*/own,dst=/data"] }],
      ["a relative device", "container_volume", boundVolume("home/plain/own")],
      ["device", "container_volume", boundVolume("/home/plain/own")],
      [
        "lowerdir",
        "container_volume",
        { engine, options: { type: "overlay", device: "overlay", o: "lowerdir=/usr:/home/plain/own" } },
      ],
    ])("refuses a path in %s that a user can replace later", async (_, kind, settings) => {
      await must(userPaths);
      const attempt = await apply(kind, { ...settings, name: "replaceable" });
      expect(problem(attempt)).toMatch(/other users can modify.*allow_replaceable_paths/s);
      await must(`! ${engine} ${kind.replace("container_", "")} inspect replaceable`);
    });
  });

  test("rejects quadlets on Debian 12's Podman, and requires engine if both engines are installed", async () => {
    await refused("container", { name: "new", image: "web", quadlet: true }, "Podman 4.4");
    await refused("container", { name: "new", image: "web" }, "Set engine");
  });

  test("the plan warns about the anonymous volumes that a quadlet would lose", async () => {
    await must("podman create --name unnamed localhost/web:1");
    const listCodes = async (settings: PlainObject) =>
      (await planProblems("container", { image: "localhost/web:1", quadlet: true, ...settings })).map(
        ({ code }) => code,
      );
    const volumes = ["named:/data"];
    expect(await listCodes({ name: "fresh" })).toContain("quadlet-anonymous-volume");
    expect(await listCodes({ name: "unnamed", volumes })).toContain("quadlet-anonymous-volume");
    expect(await listCodes({ name: "fresh", volumes })).not.toContain("quadlet-anonymous-volume");
    await must("podman rm -v unnamed");
  });

  test("Podman keeps CR LF only in a secret variable", async () => {
    const settings = { engine: "podman", name: "crlf", image: "localhost/web:1", running: false };
    const variables = { TEXT: "a\r\nb" };
    await refused("container", { ...settings, environment: variables }, "converts CR LF");
    await made("container", { ...settings, secret_environment: variables });
    expect(await must("podman container inspect crlf")).toContain('"TEXT=a\\r\\nb"');
  });

  test("keeps a container in the state while the Docker daemon is stopped", async () => {
    const stored = await made("container", {
      engine: "docker",
      name: "asleep",
      image: "localhost/web:1",
      running: false,
    });
    await must("systemctl stop docker.socket docker");
    const read = await driver("container").read(stored);
    expect(read.diagnostics).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("Docker daemon") },
    ]);
    expect(read.state).toEqual(stored.state);
  });

  test("applies the documented examples on a host that has only Podman", { timeout: 120_000 }, async () => {
    await must("rm /usr/sbin/dockerd; podman tag localhost/web:1 registry.example.org/shop/web:1.4");
    const steps = ["_network", "_volume", ""].map((name) => kinds.get(`conn3x_container${name}`)!.example);
    const { run } = createCircuitFixture(lab, steps.join("\n"));
    await run("apply -auto-approve");
    await run("plan -detailed-exitcode");
    await must("busybox wget -qO- http://127.0.0.1:8080/etc/hosts");
    await run("destroy -auto-approve");
    await must(
      "podman volume exists uploads && ! podman network exists backend && ! podman container exists web",
    );
  });
});
