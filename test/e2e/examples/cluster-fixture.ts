/** @module Configures the circuits in `cluster` for lab hosts, and checks which of them are in service. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished } from "vitest";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { createLabProject, type LabProject } from "../circuits/lab-project.ts";

/** Returns the body of a successful response, or the status of any other. */
export async function fetchPage(url: string): Promise<string> {
  const response = await fetch(url, {
    headers: { connection: "close" },
    signal: AbortSignal.timeout(30_000),
  });
  return response.ok ? (await response.text()).trim() : `status ${response.status}`;
}

/** Resets the hosts before each test, and returns the helpers. The last host is the balancer. */
export function createClusterFixture(lab: { readonly lab: Lab; readonly hosts: readonly LabHost[] }) {
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));
  const balancer = (): LabHost => lab.hosts.at(-1)!;
  const web = (number: number): LabHost => lab.hosts[number - 1]!;

  function createProject(example?: string): LabProject {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-cluster-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    if (example !== undefined) cpSync(join(import.meta.dirname, example), directory, { recursive: true });
    return createLabProject(directory, lab.lab);
  }

  function configure(project: LabProject, release: number, numbers = [1, 2], timeout = 60): void {
    const hosts = Object.fromEntries(numbers.map((number) => [`web${number}`, web(number).address]));
    const variables = { hosts, balancer: balancer().address, release, drain_timeout: timeout };
    project.write("terraform.tfvars.json", JSON.stringify(variables));
  }

  /** Returns the status of each server, from the statistics on HAProxy's own socket. */
  async function readServers(): Promise<Record<string, string>> {
    const lines = (await balancer().must("haproxy-server status")).trim().split("\n");
    return Object.fromEntries(lines.map((line) => line.split(" ")).map(([name, , status]) => [name, status]));
  }

  async function expectInService(release: number, numbers = [1, 2]): Promise<void> {
    const up = Object.fromEntries(numbers.map((number) => [`shop/web${number}`, "UP"]));
    // After a reload, the old process may still answer for a moment.
    await expect.poll(readServers, { timeout: 10_000 }).toEqual(up);
    for (const number of numbers)
      expect(await fetchPage(`http://${web(number).address}:8080/`)).toBe(`shop ${release} on web${number}`);
  }

  return { balancer, web, createProject, configure, readServers, expectInService };
}
