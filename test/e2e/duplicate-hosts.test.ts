/** Checks that a plan warns when one machine appears under two host names or two addresses. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

describeLab("duplicate host detection", () => {
  const lab = labHosts(2);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-one-"));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  let second: string;
  beforeAll(async () => {
    const [one] = lab.hosts;
    second = one.address.replace(/\.\d+$/, ".199");
    const device = (await one.must(`ip -o addr show to ${one.address} | awk '{print $2}'`)).trim();
    await one.must(`ip addr add ${second}/24 dev ${device}`);
  });

  const circuit = (name: string, hosts: Readonly<Record<string, string>>) => `circuit "${name}" {
  hosts = {
${Object.entries(hosts)
  .map(
    ([host, address]) =>
      `    ${host} = { address = "${address}", host_key = "${lab.hosts[address === lab.hosts[1].address ? 1 : 0].hostKey}" }`,
  )
  .join("\n")}
  }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
  }
  step "f" {
    file {
      path    = "/home/deploy/${name}-\${host.name}"
      content = "x"
    }
  }
}
`;
  const plan = async (...circuits: string[]) => {
    writeFileSync(join(directory, "main.circuit.hcl"), circuits.join(""));
    const { status, output } = await conn3x(directory, "plan", "-detailed-exitcode");
    expect(status, output).toBe(2);
    return output.replace(/[\s│]+/g, " ");
  };
  const warning = "Two hosts are the same machine";

  test("warns about two names with the same address in a circuit", async () => {
    const { address } = lab.hosts[0];
    const output = await plan(circuit("a", { web: address, db: address }));
    expect(output).toContain(warning);
    expect(output).toContain(`db and web in circuit a have the same address, ${address}`);
  });

  test("warns about two addresses of one machine, in one circuit or in two", async () => {
    const { address } = lab.hosts[0];
    for (const circuits of [
      [circuit("a", { web: address, db: second })],
      [circuit("a", { web: address }), circuit("b", { web: second })],
    ]) {
      const output = await plan(...circuits);
      expect(output).toMatch(new RegExp(`${warning} .* connect to the same machine`));
      expect(output).toContain(`${second}:22`);
    }
  });

  test("does not warn about different machines, or about one host in two circuits", async () => {
    const [one, other] = lab.hosts;
    const output = await plan(
      circuit("a", { web: one.address, db: other.address }),
      circuit("b", { web: one.address }),
    );
    expect(output).not.toContain(warning);
  });
});
