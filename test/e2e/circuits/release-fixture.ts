/** @module Deploys a small application to two hosts with the module call in the README of `conn3x//release`. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect } from "vitest";
import type { ReservedHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { createLabProject, type LabProject, repositoryRoot } from "./lab-project.ts";

const readme = readFileSync(join(repositoryRoot, "circuits/release/README.md"), "utf8");
export const [moduleCall, maintenance] = [...readme.matchAll(/^```hcl\n(.*?)^```/gms)].map(
  ([, text]) => text!,
);

/** Succeeds unless the test has made this phase of this version fail on the host. */
const unlessBroken = (phase: string, version: string) => `test ! -e /srv/fail/${phase}-${version}`;

const application = (version: string): Readonly<Record<string, string>> => ({
  "index.html": version,
  "log/.keep": "",
  "bin/build": `${unlessBroken("build", version)} && touch built`,
  "bin/migrate": `${unlessBroken("migration", version)} && echo ${version} >>log/migrations`,
  "bin/check": `${unlessBroken("restart", version)} && test -e built`,
  // The process resolves the link when it starts, so it serves a new release only after a restart.
  "bin/serve": `cd -P . && rm -f health && { ! ${unlessBroken("health", version)} || touch health; } && exec busybox httpd -f -p 8080`,
});

const unit = `[Unit]
StartLimitIntervalSec=0
[Service]
User=www-data
WorkingDirectory=/srv/shop/current
ExecStartPre=/srv/shop/current/bin/check
ExecStart=/srv/shop/current/bin/serve
[Install]
WantedBy=multi-user.target
`;

/** Registers the hooks that prepare the project and the hosts, and returns the helpers. Call it inside `describe`. */
export function createReleaseFixture(lab: ReservedHosts<2>) {
  let place: LabProject;
  const archivePath = (version: string) => join(place.directory, `shop-${version}.tar.gz`);

  function pack(version: string): string {
    for (const [name, text] of Object.entries(application(version))) {
      const path = join(place.directory, "shop", name);
      mkdirSync(join(path, ".."), { recursive: true });
      writeFileSync(path, name.startsWith("bin/") ? `#!/bin/sh\n${text}\n` : text, { mode: 0o755 });
    }
    execFileSync("tar", ["-czf", archivePath(version), "shop"], { cwd: place.directory });
    return version;
  }

  function configure(
    hosts: readonly LabHost[],
    body = `rollout { batch = 1 }\n${moduleCall}`,
    others = "",
  ): void {
    const addresses = hosts.map(({ name, address }) => `${name} = "${address}"`).join(", ");
    place.write(
      "main.circuit.hcl",
      `variable "release" { type = string }
${others}
circuit "web" {
  hosts = { ${addresses} }
  ssh = { user = "deploy", become = true }
  ${body.replace("timeout = 30", "timeout = 5")}
}`,
    );
  }

  const onHosts = (script: string, hosts: readonly LabHost[] = lab.hosts) =>
    Promise.all(hosts.map(async (host) => (await host.must(script)).trim()));
  const served = (hosts?: readonly LabHost[]) => onHosts("busybox wget -qO- http://localhost:8080/", hosts);
  const countMigrations = async (version: string) =>
    (await onHosts("cat /srv/shop/shared/log/migrations 2>/dev/null || :"))
      .flatMap((log) => log.split("\n"))
      .filter((line) => line === version).length;

  /** Applies a version, and checks that the hosts serve it and that the next plan is empty. */
  async function deploy(version: string, args: readonly string[] = [], hosts?: readonly LabHost[]) {
    const output = await place.apply(`-var=release=${version}`, ...args);
    expect(await served(hosts)).toEqual((hosts ?? lab.hosts).map(() => version));
    await onHosts("busybox wget -qO- http://localhost:8080/health", hosts);
    await place.expectSettled(`-var=release=${version}`, ...args);
    return output;
  }
  const failToDeploy = (version: string, ...args: readonly string[]) =>
    place.run(1, "apply", "-auto-approve", `-var=release=${version}`, ...args);

  /** Makes one phase fail on the first host, and returns a function that removes the cause. */
  async function breakPhase(phase: string, version: string): Promise<() => Promise<unknown>> {
    const path = archivePath(version);
    if (phase !== "extraction") {
      await lab.hosts[0].must(`touch /srv/fail/${phase}-${version}`);
      return () => lab.hosts[0].must("rm /srv/fail/*");
    }
    renameSync(path, `${path}.intact`);
    writeFileSync(path, readFileSync(`${path}.intact`).subarray(0, 200));
    return async () => renameSync(`${path}.intact`, path);
  }

  beforeAll(async () => {
    place = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-release-")), lab.lab);
    place.write("shop.service", unit);
    await onHosts(`mkdir /srv/fail; ${unpackScript("curl")}`);
    configure(lab.hosts);
  }, 120_000);
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));

  return {
    place: () => place,
    archivePath,
    pack,
    configure,
    onHosts,
    served,
    countMigrations,
    deploy,
    failToDeploy,
    breakPhase,
  };
}
