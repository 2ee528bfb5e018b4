/** Compares `host.facts.ansible` with the facts that Ansible's `setup` module reports for the same host. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { isAnsibleFact, supportedFacts } from "../../../src/host/inventory/ansible-context/variable-names.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const ansible = findTestProgram("ansible");

describeLab("Ansible's facts", () => {
  const lab = labHosts(1);

  test.skipIf(ansible === undefined)("have the values that Ansible reports", async () => {
    const host = lab.hosts[0]!;
    await host.must(`set -e; apt-get install -qq -y --no-install-recommends python3 lsb-release
ip route add default dev host0
ip link add br-x type bridge; ip address add 172.30.1.1/20 dev br-x; ip address add 172.30.1.2/20 dev br-x
printf 'search example.org\\nnameserver 127.0.0.53\\noptions ndots:2 edns0\\n' >/etc/resolv.conf
echo "${host.address} $(uname -n) alias.example.org" >/etc/hosts`);
    const output = `output "facts" {\n  value = circuit.test.hosts["${host.name}"].facts.ansible\n}`;
    const { directory, run, state } = createCircuitFixture(
      lab,
      'step "a" {\nassert {\ncondition = true\n}\n}',
      output,
    );
    await run("apply -auto-approve");
    const { network_interfaces: interfaces, ...ours } = JSON.parse(state()).outputs.facts.value;

    const setup = promisify(execFile)(
      ansible!,
      [
        "all",
        "-b",
        `-i${host.name},`,
        "-msetup",
        `-t${directory}`,
        "-eansible_python_interpreter=/usr/bin/python3",
      ],
      {
        env: {
          PATH: process.env.PATH,
          HOME: directory,
          LC_ALL: "C.UTF-8",
          ANSIBLE_SSH_ARGS: `-F ${lab.lab.sshConfigFile}`,
        },
      },
    );
    await setup;
    const reported = JSON.parse(readFileSync(join(directory, host.name), "utf8")).ansible_facts;
    const theirs = Object.fromEntries(
      Object.entries(reported).map(([name, value]) => [name.replace(/^ansible_/, ""), value]),
    );

    expect(theirs).toMatchObject({ ...ours, ...interfaces });
    // A container may have no DMI data.
    const expected = [...supportedFacts].filter((name) => theirs[name] !== "NA");
    expect(Object.keys(ours).sort()).toEqual(expected.sort());
    expect(
      Object.keys(theirs)
        .filter((name) => !isAnsibleFact(name))
        .sort(),
    ).toEqual(Object.keys(interfaces).sort());
  });
});
