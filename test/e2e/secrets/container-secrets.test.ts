/** Checks that other users of a host cannot read a sensitive value of a container or a volume. */
import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { canary, useHostCanaries } from "./host-canaries.ts";

const container = 'name = "web"; image = "localhost/web:1"';

describeLab("the secrets of containers", () => {
  const { must, createProject, findCanary } = useHostCanaries(labHosts(1));
  beforeAll(async () => {
    const install = readFileSync(new URL("../../support/lab/container-engines.sh", import.meta.url), "utf8");
    await must(`engines=podman\n${install}`);
  }, 500_000);

  test("are not passed as arguments if they have line breaks", { timeout: 120_000 }, async () => {
    const environment = 'environment = { KEY = "a\\r\\n${var.pw}\\n", TOKEN = var.pw }';
    const { run } = createProject(step("a", "container", `${container}; running = false; ${environment}`));
    expect(await findCanary(() => run("apply -auto-approve"))).toEqual([]);
    const variables = JSON.parse(await must("podman inspect --format '{{json .Config.Env}}' web"));
    expect(variables).toEqual(expect.arrayContaining([`KEY=a\r\n${canary}\n`, `TOKEN=${canary}`]));
    await run("plan -detailed-exitcode");
    await run("destroy -auto-approve");
  });

  test.each([
    ["container", `${container}; command = ["serve", var.pw]`],
    ["container", `${container}; options = ["--hostname=\${var.pw}"]`],
    ["container", `${container}; labels = { token = var.pw }`],
    ["container", `${container}; environment = { LD_PRELOAD = "a\\n\${var.pw}" }`],
    ["container_volume", 'name = "share"; options = { o = "password=${var.pw}" }'],
    ["container_network", 'name = "backend"; labels = { token = var.pw }'],
  ])("are refused in %s { %s }", { timeout: 60_000 }, async (kind, settings) => {
    const { run } = createProject(step("a", kind, settings));
    const apply = async () =>
      expect(await run("apply -auto-approve", 1)).toContain(
        "every user of the host can read the process list",
      );
    expect(await findCanary(apply)).toEqual([]);
  });
});
