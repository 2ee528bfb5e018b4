/** Tests that no program has a route out of the tests' network namespace. It only queries the kernel, and sends nothing. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { must, run } from "../../support/lab/run.ts";

const offline = join(import.meta.dirname, "../../../scripts/ci/offline.sh");

describeLab("the network namespace of the tests", () => {
  test.each(["192.0.2.1", "10.0.0.1", "2001:db8::1"])("has no route to %s", async (address) => {
    const { stderr } = await run([offline, "ip", "route", "get", address]);
    expect(stderr).toContain("Network is unreachable");
  });

  test("has only loopback and the lab", async () => {
    const routes: { dev: string }[] = JSON.parse(
      await must([offline, "ip", "-json", "route", "show", "table", "all"]),
    );
    // Podman adds a bridge for the containers of `conn3x test`.
    const devices = routes
      .map(({ dev }) => dev)
      .filter((name) => !/^(?:cx-|vb-|veth|(?:cni-)?podman)/.test(name));
    expect(new Set(devices)).toEqual(new Set(["lo"]));
  });
});
