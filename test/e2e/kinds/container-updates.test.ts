/** Tests how containers are replaced and repaired with Debian's Podman and Docker. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("container updates", () => {
  const { host, made, settled, apply, driver, planProblems, problem, object } = createKindFixture();
  const must = async (script: string) => (await host().must(script)).trim();
  const refused = async (kind: string, settings: PlainObject, text: string) =>
    expect(await planProblems(kind, settings)).toMatchObject([{ detail: expect.stringContaining(text) }]);

  beforeAll(async () => {
    await must(readFileSync(join(import.meta.dirname, "../../support/lab/container-engines.sh"), "utf8"));
  }, 500_000);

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
      const back = await settled("container_network", { engine, name: "back", labels: { a: 'b,"c"' } });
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
      const original = await idOf("site");
      await settled("container_network", { engine, name: "back", internal: true }, back);
      expect(await idOf("site")).toBe(original);
      expect(await served("/name")).toBe(host().name);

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
  });
});
